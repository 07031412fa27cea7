/** Allows side-effect imports of style sheets, which Vite handles. */
declare module "*.css";
