#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "../files.h"
#include "../probes.h"

/** Size of a string buffer. The kernel's own strings are shorter. */
enum { WORD_BYTES = 128 };

static void report_kernel_text(enum metric metric, const char *name) {
  char path[PATH_BYTES], text[WORD_BYTES];
  snprintf(path, sizeof path, "%s/sys/kernel/%s", roots.procfs, name);
  if (read_text(path, text, sizeof text) && *text != '\0') report_text(metric, text);
}

/** Parses "cpu MHz : 2596.990", or "clock : 2500.0MHz" on POWER. Returns whole MHz, or NaN for any other line. */
static double parse_clock(char *line) {
  char *value = strchr(line, ':');
  if (value == NULL || (strncmp(line, "cpu MHz", 7) != 0 && strncmp(line, "clock", 5) != 0)) return NAN;
  value++;
  char *word = next_word(&value);
  if (word == NULL) return NAN;
  word[strspn(word, "0123456789")] = '\0';
  return parse_count(word);
}

/** Returns the CPU speed in MHz, rounded down as in gmond, or NaN if the kernel does not report it. */
static double read_cpu_speed(void) {
  char text[WORD_BYTES];
  if (read_sys(text, sizeof text, "devices/system/cpu/cpu0/cpufreq/scaling_max_freq")) {
    double kilohertz = parse_count(text);
    return kilohertz > 0 ? floor(kilohertz / 1000) : NAN;
  }
  struct lines file;
  if (!open_proc(&file, "cpuinfo")) return NAN;
  double speed = NAN;
  // Stop at the empty line after the first processor. On a large machine, the kernel takes milliseconds to list all
  // processors.
  for (char *line; isnan(speed) && (line = next_line(&file)) != NULL && *line != '\0';) speed = parse_clock(line);
  close_lines(&file);
  return speed;
}

/** Returns the smallest MTU of all interfaces that are up, in bytes, or NaN if none is up. */
static double read_mtu(void) {
  enum { IS_UP = 1 };
  struct folder folder;
  double smallest = NAN;
  if (!open_sys_folder(&folder, "class/net")) return NAN;
  for (const char *name; (name = next_name(&folder)) != NULL;) {
    char flags[WORD_BYTES], mtu[WORD_BYTES];
    read_sys(flags, sizeof flags, "class/net/%s/flags", name);
    read_sys(mtu, sizeof mtu, "class/net/%s/mtu", name);
    double bytes = parse_count(mtu);
    // Comparisons with NaN are false, so the first value is always taken.
    if ((strtoul(flags, NULL, 16) & IS_UP) != 0 && bytes > 0 && !(bytes >= smallest)) smallest = bytes;
  }
  return smallest;
}

/**
 * Reads the boot time and the number of CPUs. Returns false unless there is a "btime" line and at least one processor.
 */
static bool read_stat(double *boot_time_s, unsigned *cpu_count) {
  struct lines file;
  *boot_time_s = NAN;
  *cpu_count = 0;
  if (!open_proc(&file, "stat")) return false;
  for (char *line; (line = next_line(&file)) != NULL;) {
    unsigned number;
    const char *rest = parse_prefixed_number(line, "cpu", &number);
    if (rest != NULL && *rest == ' ') ++*cpu_count;
    if (strncmp(line, "btime ", 6) == 0 && isnan(*boot_time_s)) *boot_time_s = parse_count(line + 6);
  }
  return !isnan(*boot_time_s) && *cpu_count > 0;
}

bool measure_system(struct instant at) {
  /** The highest clock rate does not change while the machine runs. */
  static double cpu_speed;
  double boot_time_s;
  unsigned cpu_count;
  if (!read_stat(&boot_time_s, &cpu_count)) return false;
  if (cpu_speed == 0) cpu_speed = read_cpu_speed();
  report_number(BOOTTIME, boot_time_s);
  report_number(SYS_CLOCK, (double)(at.wall_ms / 1000));
  report_number(CPU_NUM, cpu_count);
  struct utsname machine;
  if (uname(&machine) == 0) report_text(MACHINE_TYPE, machine.machine);
  if (!isnan(cpu_speed)) report_number(CPU_SPEED, cpu_speed);
  report_kernel_text(OS_NAME, "ostype");
  report_kernel_text(OS_RELEASE, "osrelease");
  double mtu = read_mtu();
  if (!isnan(mtu)) report_number(MTU, mtu);
  return true;
}
