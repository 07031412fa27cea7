#include <math.h>
#include <stdio.h>
#include <string.h>

#include "../files.h"
#include "../packets.h"
#include "../probes.h"

/** Maximum number of jobs. More would not fit in the metric's string value. */
enum { JOBS_MAX = 100 };

struct job {
  unsigned number;
  /** The user's directory with cgroup v1; "" with cgroup v2. */
  char user[24];
};

/** The most recent jobs, newest first. */
struct jobs {
  unsigned count;
  struct job list[JOBS_MAX];
};

static void add_jobs(struct jobs *jobs, struct folder *folder, const char *user) {
  struct job job;
  for (const char *name; (name = next_name(folder)) != NULL;) {
    const char *end = parse_prefixed_number(name, "job_", &job.number);
    if (end == NULL || *end != '\0') continue;
    snprintf(job.user, sizeof job.user, "%s", user);
    unsigned position = jobs->count;
    while (position > 0 && job.number > jobs->list[position - 1].number) position--;
    if (position == JOBS_MAX) continue;
    if (jobs->count < JOBS_MAX) jobs->count++;
    memmove(&jobs->list[position + 1], &jobs->list[position], (jobs->count - 1 - position) * sizeof job);
    jobs->list[position] = job;
  }
}

/** Lists the jobs on this host. Returns false if Slurm's control groups do not exist. */
static bool find_jobs(struct jobs *jobs) {
  struct folder users, folder;
  if (open_sys_folder(&folder, "fs/cgroup/system.slice/slurmstepd.scope")) {
    add_jobs(jobs, &folder, "");
    return true;
  }
  if (!open_sys_folder(&users, "fs/cgroup/cpuacct/slurm")) return false;
  for (const char *user; (user = next_name(&users)) != NULL;) {
    char path[PATH_BYTES];
    snprintf(path, sizeof path, "fs/cgroup/cpuacct/slurm/%s", user);
    if (strncmp(user, "uid_", 4) == 0 && open_sys_folder(&folder, path)) add_jobs(jobs, &folder, user);
  }
  return true;
}

/** Returns the job's CPU time in tenths of a second, or NaN if the file is missing or malformed. */
static double read_cpu_tenths(const struct job *job) {
  char text[64];
  if (*job->user != '\0') {
    read_sys(text, sizeof text, "fs/cgroup/cpuacct/slurm/%s/job_%u/cpuacct.usage", job->user, job->number);
    return floor(parse_count(text) / 1e8);
  }
  // The first line looks like "usage_usec 83712345".
  read_sys(text, sizeof text, "fs/cgroup/system.slice/slurmstepd.scope/job_%u/cpu.stat", job->number);
  char *rest = text;
  const char *name = next_word(&rest);
  return name != NULL && strcmp(name, "usage_usec") == 0 ? floor(parse_count(next_word(&rest)) / 1e5) : NAN;
}

/** Returns the job's memory in MB, excluding the page cache, or NaN if it is not measured. */
static double read_memory_mb(const struct job *job) {
  bool is_v1 = *job->user != '\0';
  char path[PATH_BYTES];
  if (is_v1) {
    snprintf(path, sizeof path, "%s/fs/cgroup/memory/slurm/%s/job_%u/memory.stat", roots.sysfs, job->user, job->number);
  } else {
    snprintf(path, sizeof path, "%s/fs/cgroup/system.slice/slurmstepd.scope/job_%u/memory.stat", roots.sysfs, job->number);
  }
  struct lines file;
  if (!open_lines(&file, path)) return NAN;
  double anonymous = NAN, shared = 0;
  for (char *line; (line = next_line(&file)) != NULL;) {
    const char *name = next_word(&line);
    if (name == NULL) continue;
    if (strcmp(name, is_v1 ? "total_rss" : "anon") == 0) anonymous = parse_count(next_word(&line));
    if (strcmp(name, is_v1 ? "total_shmem" : "shmem") == 0) shared = parse_count(next_word(&line));
  }
  return floor((anonymous + shared) / 1048576);
}

bool measure_jobs(struct instant at) {
  (void)at;
  static struct jobs jobs;
  jobs.count = 0;
  if (!find_jobs(&jobs)) return true;
  static char text[TEXT_BYTES_MAX + 1];
  size_t length = 0;
  for (unsigned i = 0; i < jobs.count; i++) {
    char part[64], memory[24] = "-";
    double tenths = read_cpu_tenths(&jobs.list[i]), mb = read_memory_mb(&jobs.list[i]);
    // The job has just ended.
    if (isnan(tenths)) continue;
    if (!isnan(mb)) snprintf(memory, sizeof memory, "%.0f", mb);
    int added = snprintf(part, sizeof part, "%u %.0f.%.0f %s;", jobs.list[i].number, floor(tenths / 10), fmod(tenths, 10), memory);
    if (length + (size_t)added > TEXT_BYTES_MAX) continue;
    memcpy(text + length, part, (size_t)added);
    length += (size_t)added;
  }
  text[length] = '\0';
  report_text(JOBS, text);
  return true;
}
