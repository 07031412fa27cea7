# Alerts on a phone with Pushover (https://pushover.net). Register an application there to get a token; you also need your user key.
#
#   install -m 0644 /opt/grate/deploy/receivers/pushover.yaml /etc/grate/conf.d/
#   systemctl reload grate-collector
#   grate notify-test pushover
receivers:
  pushover:
    type: webhook
    url: https://api.pushover.net/1/messages.json
    tokens:
      application: { file: /etc/grate/pushover-token }
      user: { file: /etc/grate/pushover-user }
    # Priority 1 plays a sound even during quiet hours, and -1 is silent.
    template: |
      {{- $priority := -1 }}{{ $url := "" }}
      {{- range .incidents }}
        {{- $url = .link }}
        {{- if eq .kind "ended" }}
        {{- else if eq .severity "critical" }}{{ $priority = 1 }}
        {{- else if lt $priority 1 }}{{ $priority = 0 }}{{ end }}
      {{- end }}
      {
        "token": {{ .tokens.application | toJson }},
        "user": {{ .tokens.user | toJson }},
        "title": {{ printf "%.250s" .subject | toJson }},
        "message": {{ printf "%.1024s" .summary | toJson }},
        {{- if and $url (le (len $url) 512) }}
        "url": {{ $url | toJson }},
        "url_title": "Open the page",
        {{- end }}
        "priority": {{ $priority }}
      }
