import { b } from "../serve/b.js";
export const a = b;
