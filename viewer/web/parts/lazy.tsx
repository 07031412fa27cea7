import type { ComponentType } from "preact";
import { ApiError } from "../data/api.js";
import { useRequest } from "../data/use-request.js";
import { reloadIfUpdated } from "../frame/reload.js";
import { Pending } from "./pending.jsx";

/**
 * Wraps a component so that its code is loaded when it is first shown.
 * @param load imports the component
 */
export function lazy<P extends object>(load: () => Promise<ComponentType<P>>): ComponentType<P> {
  let Loaded: ComponentType<P> | undefined;
  const loadComponent = async () => {
    Loaded = await load().catch(() => {
      // After a server upgrade, the old page's files no longer exist.
      void reloadIfUpdated();
      throw new ApiError(404, "Grate may have been updated");
    });
  };
  return function Lazy(props: P) {
    const { error } = useRequest(Loaded === undefined ? "code" : undefined, loadComponent);
    // Browsers cache a failed import until the page is reloaded.
    return Loaded === undefined ? <Pending error={error} retry={() => location.reload()} /> : <Loaded {...props} />;
  };
}
