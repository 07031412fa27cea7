import type { ComponentChildren } from "preact";
import type { Permission } from "../../../core/model/people/people.js";
import { type ActionState, formatFailure } from "../data/actions.js";
import { connected } from "../data/live.js";
import { canSignIn, hasPermission } from "../data/me.js";
import { linkToSignIn } from "../frame/user-menu.jsx";
import { Copyable } from "../parts/copyable.jsx";
import "./form.css";

interface Props {
  readonly permission: Permission;
  readonly actionState: ActionState;
  /** The button label, such as "Silence 8 hosts". */
  readonly title: string;
  /** A prompt to fill in missing fields; "" if the form is complete. */
  readonly missing?: string;
  /** Whether to de-emphasise the button because the page has many forms. */
  readonly isPlain?: boolean;
  /** Whether there is nothing to submit. */
  readonly isEmpty?: boolean;
  /** The equivalent shell command; undefined while the form is incomplete. */
  readonly command?: string | undefined;
  /** Additional buttons. */
  readonly children?: ComponentChildren;
}

/** The footer of a form: the submit button and a copyable equivalent shell command. */
export function ActionBar({
  permission,
  actionState,
  title,
  missing = "",
  isEmpty = false,
  isPlain = false,
  command,
  children,
}: Props) {
  const { isBusy, failure } = actionState;
  const isAllowed = hasPermission(permission);
  const isDisabled = isEmpty || isBusy || missing !== "" || !connected.value;
  return (
    <div class="act-bar" data-testid="act-bar">
      {failure !== undefined && (
        <p role="alert" data-tone="critical">
          {formatFailure(failure)}
        </p>
      )}
      {isAllowed && !connected.value && (
        <p data-tone="warning">
          The collector is not responding, so changes cannot be made right now. Your draft has been kept.
        </p>
      )}
      <div class="flow">
        {isAllowed && (
          <button type="submit" class={isPlain ? "button" : "main"} disabled={isDisabled}>
            {isBusy ? "Please wait" : title}
          </button>
        )}
        {isAllowed && children}
        {!isAllowed && canSignIn() && (
          <a class="button main" href={linkToSignIn()}>
            Sign in to do this
          </a>
        )}
        {command !== undefined && (
          <>
            <span class="quiet">
              {isAllowed || canSignIn() ? "or in a terminal" : "Run this on the collector's machine:"}
            </span>
            <Copyable text={command} label={title} />
          </>
        )}
      </div>
      {/* Place the hint below the button, so that the button does not move when the hint disappears. */}
      {isAllowed && missing !== "" && <p class="quiet">{missing}</p>}
    </div>
  );
}
