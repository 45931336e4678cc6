export default {
  navigation: {
    oneHour: 'Shows one hour of the range',
    alerts: 'Alerts',
    views: 'Views of {tab}',
    learn: 'Learn',
    guide: 'Guide',
    guideWords: 'help manual documentation',
    receivers: 'Alert receivers',
    expand: 'Expand sidebar',
    collapse: 'Collapse sidebar',
    toggle: 'Expand or collapse the sidebar',
  },
}
