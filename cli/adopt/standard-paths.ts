/** Standard file locations on Debian, RHEL with EPEL, SUSE and source builds. The first path that exists is used. */

export const STANDARD_PATHS = {
  gmetad: [
    "/etc/ganglia/gmetad.conf",
    "/usr/local/etc/gmetad.conf",
    "/usr/local/etc/ganglia/gmetad.conf",
    "/opt/ganglia/etc/gmetad.conf",
    "/etc/gmetad.conf",
  ],
  gmond: [
    "/etc/ganglia/gmond.conf",
    "/usr/local/etc/gmond.conf",
    "/usr/local/etc/ganglia/gmond.conf",
    "/opt/ganglia/etc/gmond.conf",
    "/etc/gmond.conf",
  ],
  web: [
    "/etc/ganglia-webfrontend/conf.php",
    "/etc/ganglia/conf.php",
    "/usr/share/ganglia-webfrontend/conf.php",
    "/usr/share/ganglia/conf.php",
    "/var/www/html/ganglia/conf.php",
    "/var/www/ganglia/conf.php",
    "/srv/www/htdocs/ganglia/conf.php",
  ],
  slurm: [
    "/etc/slurm/slurm.conf",
    "/etc/slurm-llnl/slurm.conf",
    "/run/slurm/conf/slurm.conf",
    "/usr/local/etc/slurm.conf",
    "/usr/local/etc/slurm/slurm.conf",
    "/opt/slurm/etc/slurm.conf",
  ],
  rrds: ["/var/lib/ganglia/rrds", "/usr/local/var/lib/ganglia/rrds"],
} as const;
