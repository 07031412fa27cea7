/** `grate-sensor install` and `grate-sensor uninstall`, which run once, as root. */
#ifndef INSTALL_H
#define INSTALL_H

/** Installs and starts the services, and returns the exit code. `arguments` are those after "install". */
int install(int count, char **arguments);
/** Stops and removes the services, and returns the exit code. `arguments` are those after "uninstall". */
int uninstall(int count, char **arguments);

#endif
