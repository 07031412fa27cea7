/** Components that are loaded when they are first shown. */
import type { ComponentType } from "preact";
import { ApiError } from "../data/api.js";
import { useRequest } from "../data/use-request.js";
import { reloadIfUpdated } from "../frame/reload.js";
import { Pending } from "./pending.jsx";

/** @param load imports the component */
export function lazy<P extends object>(load: () => Promise<ComponentType<P>>): ComponentType<P> {
  let Loaded: ComponentType<P> | undefined;
  const ask = async () => {
    Loaded = await load().catch(() => {
      // After an upgrade of the server the files of the old page are gone.
      void reloadIfUpdated();
      throw new ApiError(404, "Grate may have been updated");
    });
  };
  return function Lazy(props: P) {
    const { error } = useRequest(Loaded === undefined ? "code" : undefined, ask);
    // Browsers remember a failed import until the page is reloaded.
    return Loaded === undefined ? <Pending error={error} retry={() => location.reload()} /> : <Loaded {...props} />;
  };
}
