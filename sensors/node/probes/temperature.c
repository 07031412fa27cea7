#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../files.h"
#include "../probes.h"

/** Limits on chips and sensors. Two sockets with 128 cores each have about 270 sensors. */
enum { CHIPS_MAX = 256, CHIP_SENSORS_MAX = 256, SENSORS_MAX = 512, LABEL_BYTES = 48, PART_BYTES = 64 };

/** Interval between sensor scans. Sensors rarely change, and finding them is more expensive than reading them. */
enum { RESCAN_MS = 5 * 60 * 1000 };

/** A chip under class/hwmon, or a thermal zone. */
struct chip {
  /** The driver name, such as "coretemp", or the zone's type. */
  char name[LABEL_BYTES];
  /** The device name, which is stable across reboots, unlike the directory's number; "" for a zone. */
  char device[LABEL_BYTES];
  /** The number in the chip's directory name. */
  uint16_t number;
  bool is_zone;
  /** The chip's 1-based position among devices with the same name. */
  uint16_t order;
};

struct sensor {
  /** The title shown to users, such as "coretemp 2 Core 0". The metric's name is derived from it. */
  char title[LABEL_BYTES];
  /** Hash of the metric's name, to find duplicates. */
  uint32_t part_hash;
  /** The sensor's 1-based position among sensors with the same name. */
  uint16_t copy;
  /** Identifies the sensor's file: hwmon<number>/temp<channel>_input, or thermal_zone<number>/temp. */
  uint16_t number;
  uint16_t channel;
  bool is_zone;
  bool has_fault_file;
  bool is_cpu;
};

static struct sensor sensors[SENSORS_MAX];
static unsigned sensor_count;

/** Compares names in natural order: "nvme10" comes after "nvme2". */
static int compare_names(const char *a, const char *b) {
  while (*a != '\0' && *b != '\0') {
    if (isdigit((unsigned char)*a) && isdigit((unsigned char)*b)) {
      char *a_end, *b_end;
      unsigned long a_number = strtoul(a, &a_end, 10), b_number = strtoul(b, &b_end, 10);
      if (a_number != b_number) return a_number < b_number ? -1 : 1;
      a = a_end;
      b = b_end;
    } else if (*a != *b) {
      break;
    } else {
      a++;
      b++;
    }
  }
  return (unsigned char)*a - (unsigned char)*b;
}

static int compare_chips(const void *left, const void *right) {
  const struct chip *a = left, *b = right;
  if (a->is_zone != b->is_zone) return a->is_zone - b->is_zone;
  int order = a->is_zone ? 0 : compare_names(a->name, b->name);
  if (order == 0) order = compare_names(a->device, b->device);
  return order != 0 ? order : a->number - b->number;
}

/** Reads the last component of the device symlink's target, such as "coretemp.0". */
static void read_device(struct chip *chip) {
  char path[PATH_BYTES], target[PATH_BYTES];
  snprintf(path, sizeof path, "%s/class/hwmon/hwmon%u/device", roots.sysfs, chip->number);
  ssize_t length = readlink(path, target, sizeof target - 1);
  if (length <= 0) {
    snprintf(chip->device, sizeof chip->device, "hwmon%u", chip->number);
    return;
  }
  target[length] = '\0';
  const char *slash = strrchr(target, '/');
  snprintf(chip->device, sizeof chip->device, "%s", slash == NULL ? target : slash + 1);
}

/** Whether the zone contains a hwmon directory, in which case it is also found as a chip. */
static bool is_also_chip(unsigned zone) {
  char name[PATH_BYTES];
  struct folder folder;
  snprintf(name, sizeof name, "class/thermal/thermal_zone%u", zone);
  if (!open_sys_folder(&folder, name)) return false;
  for (const char *entry; (entry = next_name(&folder)) != NULL;) {
    if (strncmp(entry, "hwmon", 5) != 0) continue;
    close_folder(&folder);
    return true;
  }
  return false;
}

/** Appends the chips or thermal zones to `chips`, and returns the new count. */
static unsigned find_chips(struct chip chips[CHIPS_MAX], unsigned count, bool is_zone) {
  struct folder folder;
  if (!open_sys_folder(&folder, is_zone ? "class/thermal" : "class/hwmon")) return count;
  for (const char *entry; count < CHIPS_MAX && (entry = next_name(&folder)) != NULL;) {
    unsigned number;
    const char *rest = parse_prefixed_number(entry, is_zone ? "thermal_zone" : "hwmon", &number);
    if (rest == NULL || *rest != '\0' || number > UINT16_MAX) continue;
    struct chip *chip = &chips[count];
    *chip = (struct chip){.number = (uint16_t)number, .is_zone = is_zone};
    const char *format = is_zone ? "class/thermal/thermal_zone%u/type" : "class/hwmon/hwmon%u/name";
    read_sys(chip->name, sizeof chip->name, format, number);
    if (*chip->name == '\0' || (is_zone && is_also_chip(number))) continue;
    if (!is_zone) read_device(chip);
    count++;
  }
  close_folder(&folder);
  return count;
}

/** Numbers the devices that share a name. */
static void number_devices(struct chip *chips, unsigned count) {
  for (struct chip *chip = chips; chip < chips + count; chip++) {
    chip->order = 1;
    for (const struct chip *other = chips; other < chip; other++) {
      if (strcmp(other->name, chip->name) != 0) continue;
      chip->order = other->order;
      if (strcmp(other->device, chip->device) == 0) break;
      chip->order++;
    }
  }
}

/** Converts the title to part of a metric name: "coretemp 2 Core 0" becomes "coretemp_2_core_0". */
static void write_part(const struct sensor *sensor, char part[PART_BYTES]) {
  size_t length = 0;
  for (const char *from = sensor->title; *from != '\0'; from++) {
    if (isalnum((unsigned char)*from)) {
      part[length++] = (char)tolower((unsigned char)*from);
    } else if (length > 0 && part[length - 1] != '_') {
      part[length++] = '_';
    }
  }
  if (length > 0 && part[length - 1] == '_') length--;
  part[length] = '\0';
  if (sensor->copy > 1) snprintf(part + length, PART_BYTES - length, "_%u", sensor->copy);
}

static bool is_taken(uint32_t part_hash) {
  for (unsigned i = 0; i < sensor_count; i++) {
    if (sensors[i].part_hash == part_hash) return true;
  }
  return false;
}

/** Whether the chip measures a CPU. This includes "cpu_thermal", "cpu0-thermal" and "cpu-big-thermal" on ARM boards. */
static bool is_cpu_chip(const char *name) {
  static const char *const NAMES[] = {"coretemp", "k8temp", "k10temp", "zenpower", "via_cputemp", "x86_pkg_temp"};
  for (unsigned i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
    if (strcmp(name, NAMES[i]) == 0) return true;
  }
  const char *thermal = strstr(name, "thermal");
  return strncmp(name, "cpu", 3) == 0 && thermal != NULL &&
         strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_-") >= (size_t)(thermal - name);
}

static void add_sensor(const struct chip *chip, unsigned channel, const char *label) {
  if (sensor_count == SENSORS_MAX) return;
  char order[8] = "", part[PART_BYTES], fault[2];
  struct sensor *sensor = &sensors[sensor_count];
  *sensor = (struct sensor){.number = chip->number, .channel = (uint16_t)channel, .is_zone = chip->is_zone};
  if (chip->order > 1) snprintf(order, sizeof order, " %u", chip->order);
  snprintf(sensor->title, sizeof sensor->title, "%s%s%s%s", chip->name, order, *label == '\0' ? "" : " ", label);
  do {
    sensor->copy++;
    write_part(sensor, part);
    sensor->part_hash = hash(part);
  } while (is_taken(sensor->part_hash));
  sensor->is_cpu = is_cpu_chip(chip->name);
  sensor->has_fault_file =
      !chip->is_zone && read_sys(fault, sizeof fault, "class/hwmon/hwmon%u/temp%u_fault", chip->number, channel);
  sensor_count++;
}

static int compare_channels(const void *a, const void *b) {
  return *(const uint16_t *)a - *(const uint16_t *)b;
}

static void add_chip(const struct chip *chip) {
  char name[PATH_BYTES];
  struct folder folder;
  uint16_t channels[CHIP_SENSORS_MAX];
  unsigned count = 0, first = sensor_count, control = SENSORS_MAX;
  bool has_die = false;
  snprintf(name, sizeof name, "class/hwmon/hwmon%u", chip->number);
  if (!open_sys_folder(&folder, name)) return;
  for (const char *entry; count < CHIP_SENSORS_MAX && (entry = next_name(&folder)) != NULL;) {
    unsigned channel;
    const char *rest = parse_prefixed_number(entry, "temp", &channel);
    if (rest != NULL && strcmp(rest, "_input") == 0 && channel <= UINT16_MAX) channels[count++] = (uint16_t)channel;
  }
  close_folder(&folder);
  qsort(channels, count, sizeof *channels, compare_channels);
  for (unsigned i = 0; i < count; i++) {
    char label[LABEL_BYTES];
    read_sys(label, sizeof label, "class/hwmon/hwmon%u/temp%u_label", chip->number, channels[i]);
    if (*label == '\0') snprintf(label, sizeof label, "%u", channels[i]);
    if (strcmp(label, "Tdie") == 0) has_die = true;
    if (strcmp(label, "Tctl") == 0) control = sensor_count;
    add_sensor(chip, channels[i], label);
  }
  // On some AMD processors, Tctl is Tdie plus an offset of up to 27 degrees for fan control.
  if (has_die && control >= first && control < sensor_count) sensors[control].is_cpu = false;
}

/** Discovers the sensors. Their order is stable unless the hardware changes. */
static void find_sensors(void) {
  static struct chip chips[CHIPS_MAX];
  unsigned count = find_chips(chips, find_chips(chips, 0, false), true);
  qsort(chips, count, sizeof *chips, compare_chips);
  number_devices(chips, count);
  sensor_count = 0;
  for (const struct chip *chip = chips; chip < chips + count; chip++) {
    if (chip->is_zone) {
      add_sensor(chip, 0, "");
    } else {
      add_chip(chip);
    }
  }
}

/** Returns the temperature in degrees Celsius, or NaN if the sensor is broken or not connected. */
static double read_sensor(const struct sensor *sensor) {
  char text[16];
  if (sensor->has_fault_file) {
    read_sys(text, sizeof text, "class/hwmon/hwmon%u/temp%u_fault", sensor->number, sensor->channel);
    if (strcmp(text, "0") != 0) return NAN;
  }
  if (sensor->is_zone) {
    read_sys(text, sizeof text, "class/thermal/thermal_zone%u/temp", sensor->number);
  } else {
    read_sys(text, sizeof text, "class/hwmon/hwmon%u/temp%u_input", sensor->number, sensor->channel);
  }
  bool is_negative = *text == '-';
  double celsius = parse_count(text + is_negative) / (is_negative ? -1000 : 1000);
  // Unconnected inputs read 0, 127, 128, 255 or far below zero.
  return celsius != 0 && celsius > -55 && celsius < 127 ? celsius : NAN;
}

bool measure_temperature(struct instant at) {
  static bool has_scanned;
  static int64_t scanned_ms;
  if (!has_scanned || at.monotonic_ms - scanned_ms >= RESCAN_MS) {
    find_sensors();
    has_scanned = true;
    scanned_ms = at.monotonic_ms;
  }
  double hottest = -INFINITY;
  for (const struct sensor *sensor = sensors; sensor < sensors + sensor_count; sensor++) {
    double celsius = read_sensor(sensor);
    if (isnan(celsius)) continue;
    char part[PART_BYTES];
    write_part(sensor, part);
    report_part(TEMP, part, sensor->title, celsius);
    if (sensor->is_cpu) hottest = fmax(hottest, celsius);
  }
  if (hottest > -INFINITY) report_number(CPU_TEMP, hottest);
  return true;
}
