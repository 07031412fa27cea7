/** run-gpu FOLDER KERNEL_LOG: runs the NVIDIA GPU service with an interval of one second. */
#include "gpu.h"

int main(int count, char **words) {
  if (count != 3) return 2;
  gpu_service = (struct gpu_service){words[1], words[2], 1};
  return run_gpu();
}
