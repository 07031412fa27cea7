export const PEERS: Readonly<Record<string, string>>;
/** Returns the full path of a program, or undefined if it is not installed. */
export function findProgram(program: string): string | undefined;
/** Lists the Debian packages that provide the missing programs, without duplicates. */
export function listMissingPackages(): string[];
/** Whether this process can install packages: it must run as root on Debian and find apt-get. */
export function canInstall(): boolean;
/** Installs Debian packages without starting their daemons, and returns whether it succeeded. */
export function installPackages(packages: string[]): boolean;
export const CHROMIUM_FLAGS: string[];
