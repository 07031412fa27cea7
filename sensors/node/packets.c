#include "packets.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

/** Maximum size of the units, which share gmond's 1,024-byte buffer with the name and the value. */
enum { UNITS_BYTES = 101 };

enum { METADATA = 128, VALUE_UINT16, VALUE_INT16, VALUE_INT32, VALUE_UINT32, VALUE_STRING, VALUE_FLOAT, VALUE_DOUBLE };

/** For each type: its name, the packet that carries it, and the format that gmond prints it with. */
static const struct {
  const char *name;
  uint32_t packet;
  const char *format;
} TYPES[] = {
    [TYPE_STRING] = {"string", VALUE_STRING, "%s"},  [TYPE_INT8] = {"int8", VALUE_INT16, "%hi"},
    [TYPE_UINT8] = {"uint8", VALUE_UINT16, "%hu"},   [TYPE_INT16] = {"int16", VALUE_INT16, "%hi"},
    [TYPE_UINT16] = {"uint16", VALUE_UINT16, "%hu"}, [TYPE_INT32] = {"int32", VALUE_INT32, "%i"},
    [TYPE_UINT32] = {"uint32", VALUE_UINT32, "%u"},  [TYPE_FLOAT] = {"float", VALUE_FLOAT, "%.*f"},
    [TYPE_DOUBLE] = {"double", VALUE_DOUBLE, "%.*f"},
};

static void put_bytes(struct packet *packet, const void *bytes, size_t count, size_t padded) {
  if (packet->length == 0 || packet->length + padded > sizeof packet->bytes) {
    packet->length = 0;
    return;
  }
  memcpy(packet->bytes + packet->length, bytes, count);
  memset(packet->bytes + packet->length + count, 0, padded - count);
  packet->length += padded;
}

static void put_u32(struct packet *packet, uint32_t number) {
  uint8_t bytes[] = {number >> 24, number >> 16, number >> 8, number};
  put_bytes(packet, bytes, sizeof bytes, sizeof bytes);
}

/** Returns how many bytes the character takes in gmond's XML. */
static size_t get_escaped_length(char character) {
  return character == '>' ? strlen("&gt;") : character == '\'' ? strlen("&apos;") : 1;
}

static bool is_utf8_continuation(char byte) {
  return ((uint8_t)byte & 0xC0) == 0x80;
}

/**
 * Appends a sanitized string. Long strings are truncated, because gmond writes each metric into a 1,024-byte buffer; a
 * longer metric breaks its XML, and gmetad then drops the whole cluster. Non-ASCII characters have the same effect, and
 * quotes, < and & break gmetad's XML because it does not escape them. All of these characters are replaced with
 * question marks, and control characters with spaces.
 */
static void put_text(struct packet *packet, const char *text) {
  char clean[TEXT_BYTES_MAX];
  size_t length = 0;
  for (size_t escaped = 0; *text != '\0'; text++) {
    // A multi-byte character becomes a single question mark.
    if (is_utf8_continuation(*text)) continue;
    escaped += get_escaped_length(*text);
    if (escaped > TEXT_BYTES_MAX) break;
    bool is_control = (uint8_t)*text < ' ' || *text == 0x7F;
    bool is_harmful = (uint8_t)*text >= 0x80 || strchr("&<\"", *text) != NULL;
    clean[length++] = is_control ? ' ' : is_harmful ? '?' : *text;
  }
  put_u32(packet, (uint32_t)length);
  put_bytes(packet, clean, length, (length + 3) / 4 * 4);
}

static void put_number(struct packet *packet, enum type type, double number) {
  if (type == TYPE_FLOAT) {
    float value = (float)number;
    uint32_t bits;
    memcpy(&bits, &value, sizeof bits);
    put_u32(packet, bits);
  } else if (type == TYPE_DOUBLE) {
    uint64_t bits;
    memcpy(&bits, &number, sizeof bits);
    put_u32(packet, (uint32_t)(bits >> 32));
    put_u32(packet, (uint32_t)bits);
  } else {
    // Larger numbers can only come from a malformed file.
    put_u32(packet, (uint32_t)(int64_t)fmax(INT32_MIN, fmin(number, UINT32_MAX)));
  }
}

/** Copies the template, with `part` in place of the asterisk. */
static void expand_template(char *text, size_t size, const char *template, const char *part) {
  size_t before = strcspn(template, "*");
  const char *after = template[before] == '*' ? template + before + 1 : "";
  snprintf(text, size, "%.*s%s%s", (int)before, template, template[before] == '*' && part != NULL ? part : "", after);
}

void format_metric_name(const struct value *value, char name[NAME_BYTES]) {
  expand_template(name, NAME_BYTES, value->spec->name, value->part);
}

static void begin(struct packet *packet, uint32_t id, const char *host, const char *metric) {
  packet->length = 4;
  memcpy(packet->bytes, (uint8_t[]){0, 0, 0, id}, 4);
  put_text(packet, host);
  put_text(packet, metric);
  bool is_renamed = strchr(host, ':') != NULL;
  put_u32(packet, is_renamed);
}

void write_metadata(struct packet *packet, const char *host, const struct value *value, uint32_t every_s) {
  const struct spec *spec = value->spec;
  char name[NAME_BYTES], title[NAME_BYTES], description[NAME_BYTES], units[UNITS_BYTES];
  format_metric_name(value, name);
  expand_template(title, sizeof title, spec->title, value->part_title);
  expand_template(description, sizeof description, spec->description, value->part_title);
  begin(packet, METADATA, host, name);
  put_text(packet, TYPES[spec->type].name);
  put_text(packet, name);
  snprintf(units, sizeof units, "%s", spec->units);
  put_text(packet, units);
  put_u32(packet, spec->slope);
  put_u32(packet, spec->tmax_s > every_s ? spec->tmax_s : every_s);
  put_u32(packet, value->dmax_s);
  // gmond lists these pairs in reverse order.
  const char *pairs[][2] = {{"TITLE", title}, {"DESC", description}, {"GROUP", spec->group}};
  put_u32(packet, sizeof pairs / sizeof *pairs);
  for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
    put_text(packet, pairs[i][0]);
    put_text(packet, pairs[i][1]);
  }
}

void write_value(struct packet *packet, const char *host, const struct value *value) {
  const struct spec *spec = value->spec;
  char name[NAME_BYTES], format[16];
  format_metric_name(value, name);
  // A numeric metric may have a string value, which preserves the number exactly as the user wrote it. gmetric sends
  // all numbers this way.
  enum type type = value->text == NULL ? spec->type : TYPE_STRING;
  begin(packet, TYPES[type].packet, host, name);
  bool has_decimals = type == TYPE_FLOAT || type == TYPE_DOUBLE;
  if (has_decimals) snprintf(format, sizeof format, "%%.%uf", spec->decimals);
  put_text(packet, has_decimals ? format : TYPES[type].format);
  if (type == TYPE_STRING) {
    put_text(packet, value->text);
  } else {
    put_number(packet, type, value->number);
  }
}
