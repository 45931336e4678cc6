export default {
  canary: {
    menu: '金丝雀写入…', title: '{name} 的金丝雀写入', text: 'Quorate 每 5 秒在领导者上写一次 {target}，摘要会说明写入是否得到确认。不会写入其他内容。',
    user: '用户', userHint: '专用的登录，只需有写入该处的权限。若引擎不要求登录，请留空。', password: '密码',
    on: '开启', again: '使用此登录', off: '关闭', isOn: '金丝雀已开启。', inMemory: '其密码只保存在内存中，直到 Quorate 退出。',
  },
  depends: {
    menu: '依赖关系…', title: '{name} 依赖哪个集群？', label: '集群', none: '不依赖其他集群', save: '保存',
    text: '请选择保存其领导者锁的集群。余量将取两者中较小的一个，同一原因只产生一起事故。',
    on: '依赖', suggested: '它的锁保存在 {name} 中。', accept: '计入余量', failed: '依赖关系未能保存',
  },
  clientAddress: { title: '应用连接地址', leader: '应用连接 {name} 的地址' },
}
