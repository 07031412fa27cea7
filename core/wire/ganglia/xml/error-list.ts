/** Collects the errors in a document. All errors are counted, but only the first few messages are kept. */
export class ErrorList {
  count = 0;
  readonly messages: string[] = [];
  readonly #messagesMax: number;

  constructor(messagesMax: number) {
    this.#messagesMax = messagesMax;
  }

  add(message: string): void {
    this.count++;
    if (this.messages.length < this.#messagesMax) this.messages.push(message);
  }
}
