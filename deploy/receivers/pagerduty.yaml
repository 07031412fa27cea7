# Incidents in PagerDuty. Add the "Events API v2" integration to a service there to get an integration key.
#
#   install -m 0644 /opt/grate/deploy/receivers/pagerduty.yaml /etc/grate/conf.d/
#   systemctl reload grate-collector
#   grate notify-test pagerduty          # opens an incident with severity "info"; resolve it there
receivers:
  pagerduty:
    type: webhook
    # For accounts in the EU: https://events.eu.pagerduty.com/v2/enqueue
    url: https://events.pagerduty.com/v2/enqueue
    tokens: { key: { file: /etc/grate/pagerduty-key } }
    per-incident: true
    # An incident is triggered and resolved by the same dedup_key. The weekly report produces no text, so it is not sent.
    template: |
      {{- range .incidents }}
      {
        "routing_key": {{ $.tokens.key | toJson }},
        "event_action": "{{ if eq .kind "ended" }}resolve{{ else }}trigger{{ end }}",
        "dedup_key": {{ .incident | toJson }},
        "client": "Grate",
        {{- if .link }}
        "client_url": {{ .link | toJson }},
        "links": [{ "href": {{ .link | toJson }}, "text": "Page at that time" }],
        {{- end }}
        "payload": {
          "summary": {{ printf "%s on %.800s" .trigger .place | toJson }},
          "source": {{ printf "%.200s" (or .cluster "grate") | toJson }},
          "severity": "{{ .severity }}",
          "timestamp": "{{ .since }}",
          "class": {{ .trigger | toJson }},
          "custom_details": { "summary": {{ printf "%.5000s" $.summary | toJson }}, "condition": {{ .condition | toJson }} }
        }
      }
      {{- else }}{{ if not .weekly }}
      {
        "routing_key": {{ .tokens.key | toJson }},
        "event_action": "trigger",
        "dedup_key": {{ .id | toJson }},
        "client": "Grate",
        "payload": {
          "summary": {{ printf "%.1000s" .subject | toJson }},
          "source": "grate",
          "severity": "info",
          "custom_details": { "text": {{ printf "%.5000s" .text | toJson }} }
        }
      }
      {{- end }}{{ end }}
