import { b } from "../log/b.js";
export const a = b;
