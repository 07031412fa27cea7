# Alerts on a phone with ntfy (https://ntfy.sh, or a server of your own). Install its app and subscribe to a topic.
#
#   install -m 0644 /opt/grate/deploy/receivers/ntfy.yaml /etc/grate/conf.d/
#   systemctl reload grate-collector
#   grate notify-test phone
receivers:
  phone:
    type: webhook
    url: https://ntfy.sh
    # Anyone who knows the name of the topic can read it, so choose one that is hard to guess.
    tokens: { topic: { file: /etc/grate/ntfy-topic } }
    # For a protected topic. The file contains "Bearer tk_...".
    # headers: { Authorization: { file: /etc/grate/ntfy-authorization } }
    template: |
      {{- $priority := 3 }}{{ $tag := "white_check_mark" }}{{ $click := "" }}
      {{- range .incidents }}
        {{- $click = .link }}
        {{- if eq .kind "ended" }}
        {{- else if eq .severity "critical" }}{{ $priority = 5 }}{{ $tag = "rotating_light" }}
        {{- else if lt $priority 5 }}{{ $tag = "warning" }}{{ end }}
      {{- end }}
      {
        "topic": {{ .tokens.topic | toJson }},
        "title": {{ printf "%.200s" .subject | toJson }},
        "message": {{ printf "%.1000s" .summary | toJson }},
        "priority": {{ $priority }},
        {{- if $click }}
        "click": {{ $click | toJson }},
        {{- end }}
        "tags": [{{ $tag | toJson }}]
      }
