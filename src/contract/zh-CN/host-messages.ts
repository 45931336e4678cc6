export default {
  'notice.notification-failed':
    '系统未能显示一条通知。{title}：{body} 请在系统设置中允许 Quorate 发送通知，或添加告警接收方。macOS 不显示未签名应用的通知。',
}
