/** Monitoring of NVIDIA GPUs. It is a separate service because only NVIDIA's own tools can query them. */
#ifndef GPU_H
#define GPU_H

/** The service's settings, which tests override. */
extern struct gpu_service {
  /** The sensor's directory for custom metrics. */
  const char *folder;
  const char *kernel_log;
  int every_s;
} gpu_service;

/** Writes the metrics until the process is stopped. Exits with an error if it cannot fork or write its file. */
int run_gpu(void);

#endif
