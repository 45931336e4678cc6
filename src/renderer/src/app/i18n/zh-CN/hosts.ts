import type en from '../en/hosts'
import type { Translated } from '../../../ui'

export default {
  hosts: {
    more: '还有 {n} 个问题待回答',
    states: { waiting: '等待中', connecting: '正在连接', asking: '等待您的回答', entering: '已登录，正在那里启动 Quorate', ready: '就绪', failed: '失败' },
    steps: { name: '名称', connection: '连接', greeting: '问候', 'key-exchange': '密钥交换', 'host-key': '主机密钥', login: '登录', channel: '启动 Quorate' },
    page: {
      title: '主机', create: '在主机上新建集群', filter: '筛选主机', nothingFits: '没有符合筛选条件的主机', all: '全部显示',
      none: '没有集群运行在其他主机上', noneHint: 'Quorate 经由 SSH 在您的主机上运行集群，也可经由它们观察其他集群。',
      reached: '{all} 台主机中有 {n} 台应答。', away: '未连接：{names}。',
      columns: { host: '主机', state: '状态', way: '途经', runs: '运行', cpu: 'CPU', memory: '内存', disk: '磁盘', network: '网络', clock: '时钟，毫秒' },
      states: { reached: '已连接', connecting: '正在连接', asking: '等待您的回答', silent: '已 {span} 无应答', failed: '未连接', idle: '未连接' },
      zone: '区域', zoneOf: '{host} 的区域', zoneHint: '机架 b', zoneNotKept: '区域未保存', noZone: '未指定区域', count: '{n} 台主机', stops: '失去此区域会停止 {names} 的写入', spare: '每个集群都能承受失去此区域',
      load: '一分钟平均负载 {load}，共 {cores} 核', transport: '连接方式：{transport}',
      charts: {
        title: '{name} 的历史', none: '这段时间没有记录。', use: '使用率', network: '网络', 'host-cpu-share': 'CPU', 'host-memory-share': '内存', 'host-disk-share': '磁盘',
        'host-received-per-second': '接收', 'host-sent-per-second': '发送', 'host-load': '平均负载', 'host-clock-ms': '时钟偏差（超前或落后）',
      },
      cpuTrend: '最近 {span}的 CPU',
      direct: '直接', observed: '经由它观察', network: '接收 {received}，发送 {sent}', space: '已用 {used}，共 {total}',
      clock: { ahead: '其时钟比本机快 {span}，误差 {unsure}。', behind: '其时钟比本机慢 {span}，误差 {unsure}。', same: '其时钟与本机一致，误差 {unsure}。' },
      present: '此表显示的是当前状态。展开主机可查看所选时刻的图表。',
      note: '每 5 秒经由 SSH 读取，无需代理程序。磁盘：用户目录所在的磁盘。',
      keys: { changed: '密钥已改变，未尝试登录。', shown: '现在出示的', known: '已知的', where: '记录于' },
      why: '原因', todo: '处理办法：', untried: '未尝试', retry: '重试', connect: '连接', copy: '复制步骤', notTried: '未尝试连接主机',
    },
    newKey: {
      title: '这确实是 {host} 吗？',
      text: '这台计算机从未连接过 {host}。请将其指纹与不经此连接得到的指纹比对：主机自己的屏幕、服务商的控制台，或向安装它的人询问。',
      type: '{type}，SHA256 指纹', given: '您得到的指纹', givenHint: '如果手边有，请粘贴以便比对。',
      compared: { same: '完全相同，共 43 个字符。', part: '目前相同，但不完整。', different: '指纹不同。请不要连接，并询问主机的管理者。', other: '这不是 SHA256 指纹。' },
      host: '主机', at: '{address}，端口 {port}，用户 {user}', way: '途经', read: '在主机上读取', file: '将写入', refuse: '不连接', trust: '信任此密钥并连接',
    },
    secret: {
      password: { title: '{host} 的密码', label: '密码', hint: '仅保存在内存中，直到 Quorate 关闭。', wrong: '主机没有接受此密码。' },
      passphrase: { title: '用于 {host} 的密钥口令', label: '口令', hint: '仅保存在内存中，直到 Quorate 关闭。', wrong: '此口令无法打开密钥。' },
      answer: { title: '{host} 向您提问', label: '您的回答', hint: '问题是主机的原话。回答只发给该主机，不会保存。', wrong: '主机没有接受此回答。' },
      keep: '记入本系统的密钥存储', kept: '一直保存，直到不再被接受。', refuse: '不登录', go: '登录',
    },
    commands: {
      title: '在这台计算机上运行命令？', text: '为连接 {host}，您的 SSH 配置会在这里以您的全部权限运行程序。ssh 运行时不会询问；Quorate 对每条命令询问一次。',
      where: '{option}，位于 {file} 第 {line} 行', refuse: '不运行', run: '运行，今后不再询问',
    },
    touch: { title: '请触碰您的安全密钥', text: '{host} 正在等待。', hide: '隐藏' },
    newNode: { host: '新节点的主机', add: '与 ssh 使用的名称相同。留空：成员最少的主机。', replace: '与 ssh 使用的名称相同。留空：被接替成员所在的主机。' },
    takeUp: {
      title: '接管集群', text: '接管由另一个 Quorate 控制台在您的主机上启动的集群，即使该控制台已丢失。其成员继续运行。',
      hostHint: '集群的任意一台主机，与 ssh 使用的名称相同。您需要能登录其超过半数的主机。', name: '集群名称', nameHint: '仅当该主机运行多个集群时才需要。',
      go: '接管', done: '已接管 {name}', failed: '集群未能接管',
    },
    form: {
      where: '运行于', here: '这台计算机', there: '其他主机',
      title: '在您的主机上启动集群', text: '经由 SSH，只使用那里用户目录中的一个文件夹，无需 root。关闭 Quorate 后集群继续运行。',
      defaultName: '集群', hosts: '主机', add: '添加', hint: '与 ssh 使用的名称相同；多个主机以逗号分隔。', missing: '至少需要一台主机。', known: '来自您的 SSH 配置', others: '另有 {n} 台，输入以查找',
      columns: { host: '主机', members: '运行', address: '主机之间的地址', state: '状态' }, addressOf: '{host} 在主机之间的地址', sameAddress: '与 SSH 相同', remove: '移除 {host}', nothing: '无',
      crowded: '失去 {host} 就会停止写入：它运行 {nodes} 个投票成员中的 {n} 个。',
      port: '每台主机上的端口', portHint: '同一主机上的其他成员依次使用后续端口。', anyPort: '自动选择', portWrong: '端口应为 {min} 到 {max} 之间的数字。',
      config: '其他 SSH 配置', path: '文件路径', configHint: '与 ssh -F 相同。集群会记住它。',
      start: '在那里启动 {n} 节点集群', starting: '正在准备主机', startingHint: '首次使用的主机会收到不到 1 MB 的数据；若没有 Node，则约 50 MB。您可以离开此页面。', failed: '集群未能创建',
    },
  },
} satisfies Translated<typeof en>
