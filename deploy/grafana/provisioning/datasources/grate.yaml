apiVersion: 1
datasources:
  - name: Grate
    # The dashboards refer to this ID.
    uid: grate
    type: prometheus
    access: proxy
    # The viewer's URL. Unless the host name is that of the viewer's machine, add it to viewer.names.
    url: http://localhost:8660/prometheus
    jsonData:
      httpMethod: POST
      timeInterval: 15s
      manageAlerts: true
      prometheusType: Prometheus
      prometheusVersion: 3.0.0
