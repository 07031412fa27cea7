# Messages in a Microsoft Teams channel. In the channel's menu, choose "Workflows" and the template "Send webhook alerts to a
# channel"; its last step shows the URL.
#
#   install -m 0644 /opt/grate/deploy/receivers/teams.yaml /etc/grate/conf.d/
#   systemctl reload grate-collector
#   grate notify-test teams
receivers:
  teams:
    type: webhook
    # Anyone who knows the URL can post to the channel.
    url: { file: /etc/grate/teams-url }
    # An adaptive card. Its RichTextBlock shows names as they are; a TextBlock would turn some of them into links.
    template: |
      {{- $color := "default" }}{{ if .incidents }}{{ $color = "good" }}{{ end }}
      {{- range .incidents }}
        {{- if eq .kind "ended" }}
        {{- else if eq .severity "critical" }}{{ $color = "attention" }}
        {{- else if ne $color "attention" }}{{ $color = "warning" }}{{ end }}
      {{- end }}
      {
        "type": "message",
        "attachments": [{
          "contentType": "application/vnd.microsoft.card.adaptive",
          "contentUrl": null,
          "content": {
            "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
            "type": "AdaptiveCard",
            "version": "1.4",
            "msteams": { "width": "Full" },
            "body": [
              { "type": "RichTextBlock", "inlines": [{ "type": "TextRun", "size": "medium", "weight": "bolder",
                "color": "{{ $color }}", "text": {{ printf "%.300s" .subject | toJson }} }] }
              {{- range $i, $incident := .incidents }}{{ if lt $i 5 }}
              {{- if gt (len $.incidents) 1 }},
              { "type": "RichTextBlock", "separator": true, "inlines": [{ "type": "TextRun", "weight": "bolder",
                "text": {{ printf "%s on %.200s" .trigger .place | toJson }} }] }
              {{- end }}
              {{- range $j, $alert := .alerts }}{{ if lt $j 5 }},
              { "type": "RichTextBlock", "spacing": "small", "inlines": [{ "type": "TextRun",
                "text": {{ printf "%.100s %.300s" .labels.host .value | toJson }} }] }
              {{- end }}{{ end }}
              {{- range $j, $problem := .problems }}{{ if lt $j 5 }},
              { "type": "RichTextBlock", "spacing": "small", "inlines": [{ "type": "TextRun",
                "text": {{ printf "%s failed on %.200s: %.300s" .command .hosts .reason | toJson }} }] }
              {{- end }}{{ end }}
              {{- end }}{{ else }},
              { "type": "RichTextBlock", "inlines": [{ "type": "TextRun", "text": {{ printf "%.4000s" .text | toJson }} }] }
              {{- end }}
            ],
            "actions": [
              {{- range $i, $incident := .incidents }}{{ if and .link (lt $i 5) }}{{ if $i }},{{ end }}
              { "type": "Action.OpenUrl", "title": {{ printf "Open %.40s" .place | toJson }}, "url": {{ .link | toJson }} }
              {{- end }}{{ end }}
            ]
          }
        }]
      }
