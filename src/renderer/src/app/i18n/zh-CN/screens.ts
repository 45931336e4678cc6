import type en from '../en/screens'
import type { Translated } from '../../../ui'

export default {
  overview: {
    title: '总览', filter: '筛选集群', clear: '清除筛选', nothingFits: '没有符合筛选条件的集群。', table: '全部集群', loading: '正在等待控制台',
    order: '排序', by: { need: '按紧急程度', group: '按分组', name: '按名称' }, changed: '{n} 个有变化', more: '+{n} 个，见总览', open: '{n} 个未结束的事故',
    needs: { 'needs-you': '需要处理', watch: '需要关注', well: '正常', silenced: '已静默', stopped: '已停止' },
    means: { 'needs-you': '写入已停止或面临危险', watch: '不如设计状态，或状态未知', well: '符合设计', silenced: '有异常，但不会通知', stopped: '主动停止' },
    status: { 'needs-you': '{n} 个需要处理', watch: '{n} 个需要关注', well: '无需处理' },
    legend: { well: '正常', watch: '需要关注', 'needs-you': '需要处理', maintenance: '维护', stopped: '已停止', 'no-word': '无消息' },
    columns: { cluster: '集群', now: '现状', hours: '最近 {n} 小时', margin: '还可失去', requests: '请求', commit: '提交', lag: '落后', incidents: '事故' },
    units: { margin: '投票成员', requests: '每秒', commit: 'p99，毫秒', lag: '条', incidents: '24 小时' },
    marginOf: '{n} / {built}', short: '缺 {n} 个', noLeader: '无领导者', waits: '写入等待中', critical: '关键', latest: '最近的事故', noIncidents: '最近 7 天没有记录到事故。',
    group: { menu: '设置分组', title: '{name} 的分组', label: '分组', hint: '总览可按分组排列和筛选。留空表示不分组。', save: '设置分组', none: '未分组', how: '可在集群的菜单中设置分组' },
  },
  welcome: {
    title: '集群是否达到法定人数，离边缘还有多远',
    text: 'Quorate 逐一询问每个成员，记录各自的说法，并由此得出领导者、纪元、法定人数余量和复制延迟。',
    local: {
      title: '启动本地集群', text: '在这台计算机上运行真实的进程：各有独立的数据目录、回环地址上的套接字和落盘的日志。可以放心地终止、暂停和分区。',
      nodes: '投票成员', name: '名称', defaultName: '本地集群', start: '启动本地 {n} 节点集群', tolerates: '可容忍 {n} 个失效', starting: '正在启动进程',
      protocol: '协议',
      members: '数据成员', witnesses: '见证者', witnessesHint: '额外的成员：不保存数据，只对成员资格投票。',
      mayFail: '失去一个就会停止写入。 | 允许一个失效。 | 允许 {n} 个失效。', mayFailInTurn: '失去一个就会停止写入。 | 允许一个失效。 | 允许 {n} 个先后失效。',
      protocols: {
        'primary-backup': '主副本把每次写入发给所有备份，并等待每一个确认。', chain: '写入从链头传到链尾，由链尾回答读取。',
        quorum: '没有领导者：写入等待 W 个成员，读取询问 R 个。', 'multi-primary': '每个成员都立即接受写入，即使已被隔离。写入可能冲突。',
        raft: '按任期选出的领导者为所有写入排序。成员可能崩溃。', paxos: '领导者持有多数成员承诺过的投票编号。成员可能崩溃。',
        pbft: '副本对每一批写入投票，并为自己所言签名。成员甚至可能说谎。',
      },
      lies: { 1: '一个副本：失去它就会停止写入，且必须信任它。', 4: '四个副本：允许一个失效或说谎。', 7: '七个副本：允许两个失效或说谎。' },
      tolerance: { 1: '一个投票成员：失去它就会停止写入。', 3: '三个投票成员：允许一个失效。', 5: '五个投票成员：允许两个失效。', 7: '七个投票成员：允许三个失效。' },
    },
    attach: { title: '接入集群', text: '通过端点接入正在运行的集群（{engines}）：明文、TLS 与客户端证书，或用户名与密码。不安装也不更改任何东西。', action: '接入集群' },
    failed: '本地集群未能启动', started: '{name} 已创建',
    nameMissing: '名称应为 1 到 60 个字符。',
  },
  settings: {
    title: '设置', appearance: '外观', theme: '主题', themes: { system: '跟随系统', light: '浅色', dark: '深色' }, language: '语言', languages: { system: '跟随系统', en: 'English', 'zh-CN': '简体中文' },
    recording: '记录', retention: '历史保留', retentionHint: '更早的样本、事件和变更会被删除。', days: '天',
    poll: '询问成员的间隔', pollHint: '每个成员按此间隔在其自己的端点上被询问。',
    browser: { default: '通知需要你的许可，且此标签页须保持打开。', denied: '此浏览器已阻止通知。请在它的网站设置中允许。', allow: '允许通知' },
    behaviour: '行为', notifications: '桌面通知', notificationsHint: '事故需要你处理时，以及它结束时。', resume: '重新启动本地集群', resumeHint: '关闭 Quorate 时正在运行的集群会随之启动。',
    sources: '更新与下载',
    updatesUrl: { label: '有更新时提醒我', hint: '留空即关闭。Quorate 每天查询一次此 https 地址，只显示链接，不会安装任何内容。', rule: '请输入以 https:// 开头的地址。' },
    nodeFile: { label: '供未安装 Node.js 的主机使用的 Node.js', hint: '本机上的文件：程序本身或其压缩包。留空则在主机需要时下载。', rule: '请输入文件的完整路径。' },
    about: '关于', version: '版本', data: '数据目录', history: '历史', secretStore: '密钥', secretStores: { system: '本系统的密钥存储', 'memory-only': '仅保存在内存中' }, transport: '窗口', transports: { desktop: '桌面', loopback: '浏览器（回环地址）' },
    running: '已运行', noHistory: '未在记录', keys: '显示全部快捷键', gallery: '组件陈列', licence: 'MIT 许可证', saveFailed: '设置未能保存',
  },
  gallery: { title: '组件陈列' },
} satisfies Translated<typeof en>
