/** The bottom of a form: its submit button, and the same change as a command to copy. */
import type { ComponentChildren } from "preact";
import type { Permission } from "../../../core/model/people/people.js";
import { type Acting, failureText } from "../data/act.js";
import { connected } from "../data/live.js";
import { canSignIn, may } from "../data/me.js";
import { signInLink } from "../frame/user-menu.jsx";
import { Copyable } from "../parts/copyable.jsx";
import "./form.css";

interface Props {
  readonly permission: Permission;
  readonly acting: Acting;
  /** On the button: "Silence 8 hosts". */
  readonly title: string;
  /** Asks for what is not filled in yet; "" if nothing is missing. */
  readonly missing?: string;
  /** true: one of many on the page, so it does not stand out. */
  readonly isPlain?: boolean;
  /** true: there is nothing to submit. */
  readonly isOff?: boolean;
  /** Does the same in a terminal; undefined while something is missing. */
  readonly command?: string | undefined;
  /** More buttons. */
  readonly children?: ComponentChildren;
}

export function ActBar({
  permission,
  acting,
  title,
  missing = "",
  isOff = false,
  isPlain = false,
  command,
  children,
}: Props) {
  const { isBusy, failure } = acting;
  const isAllowed = may(permission);
  const isDisabled = isOff || isBusy || missing !== "" || !connected.value;
  return (
    <div class="act-bar" data-testid="act-bar">
      {failure !== undefined && (
        <p role="alert" data-tone="critical">
          {failureText(failure)}
        </p>
      )}
      {isAllowed && !connected.value && (
        <p data-tone="warning">The collector does not answer, so nothing can be changed now. Your text stays here.</p>
      )}
      <div class="flow">
        {isAllowed && (
          <button type="submit" class={isPlain ? "button" : "main"} disabled={isDisabled}>
            {isBusy ? "Please wait" : title}
          </button>
        )}
        {isAllowed && children}
        {!isAllowed && canSignIn() && (
          <a class="button main" href={signInLink()}>
            Sign in to do this
          </a>
        )}
        {command !== undefined && (
          <>
            <span class="quiet">
              {isAllowed || canSignIn() ? "or in a terminal" : "Run this where the collector runs:"}
            </span>
            <Copyable text={command} label={title} />
          </>
        )}
      </div>
      {/* Below the button, which stays in its place when this disappears. */}
      {isAllowed && missing !== "" && <p class="quiet">{missing}</p>}
    </div>
  );
}
