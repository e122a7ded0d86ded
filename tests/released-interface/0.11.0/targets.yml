# For `quorate import` and `quorate discover` in the file commands; neither registers a monitor there.
- targets: [shop.example.com]
  labels: {module: web}
