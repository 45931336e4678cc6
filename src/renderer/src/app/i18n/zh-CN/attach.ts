import type en from '../en/attach'
import type { Translated } from '../../../ui'

export default {
  title: '接入集群', editTitle: '{name} 的凭据', intro: '只读取集群，绝不更改。',
  paste: {
    label: '粘贴手头的内容', hint: '地址、命令行、环境变量或配置文件均可。其中的内容不会被执行。',
    nothing: 'Quorate 未在这段文本中找到地址。请填写下面的字段。', ignored: '未使用：{names}。请检查下面的字段。',
  },
  understood: '识别结果', reached: '集群的连接方式', examples: '或从示例开始',
  name: '名称', endpoints: '端点', endpointsHint: '一个成员即可。多个端点以逗号分隔。', fromStore: '留空则从 {store} 查找成员。',
  engine: '引擎', askPort: '询问端口',
  port: {
    asking: 'Quorate 正在询问端口。', said: '由端口的应答确认。', unknown: '此端口上没有已知的引擎应答。请检查端口，或选择引擎。',
    secure: '此端口使用 TLS，但未表明其引擎。请提供客户端证书，或选择引擎。',
  },
  via: '经由主机', direct: '直连', viaHint: 'ssh 所知的主机名。Quorate 也可以查看其上运行着什么。',
  security: '传输', securities: { plain: '明文', full: 'TLS', ca: 'TLS，不校验名称', none: 'TLS，不做任何校验' },
  ca: '证书颁发机构', caHint: 'PEM 或文件路径。留空则使用本系统信任的颁发机构。', certificate: '客户端证书', key: '客户端私钥', pemHint: 'PEM 或文件路径',
  serverName: '服务器名称', serverNameHint: '当证书上的主机名不同时填写', choose: '选择文件', chosen: '已读取 {name}。',
  user: '用户名', password: '密码', held: '使用粘贴的密码。', replace: '改用其他密码',
  dbUser: '数据库用户', dbPassword: '数据库密码',
  dbUserHint: '可选。填写后还会查询每个成员的数据库。',
  secrets: { system: '密钥保存在本系统的密钥存储中。', 'memory-only': '本系统没有密钥存储：密钥仅保存在内存中，重启后需要重新输入。' },
  test: '测试连接', attach: '接入', cancel: '取消', save: '保存凭据',
  report: {
    title: '测试结果', ok: '{engine} 已应答。找到成员：{n} 个。', failed: '未能读取任何成员。', passed: '通过', failedStep: '失败',
    idle: '测试会逐步询问每个端点，不做任何更改。', copyHint: '复制提示', instead: '按 {name} 重试',
  },
  steps: { ssh: '主机', dns: '域名解析', tcp: '连接', tls: 'TLS', auth: '身份验证', status: '状态', members: '成员' },
  members: { title: '将要观察的成员', member: '成员', address: '地址', role: '角色', version: '版本', time: '应答用时' },
  errors: {
    endpoints: '至少需要一个端点。', endpoint: '“{text}”不是 host:port。', scheme: '此字段只接受 host:port。完整地址请粘贴到上方。', many: '最多 64 个端点。',
    pair: '证书和私钥必须同时提供，或都不提供。', pem: '请提供 PEM 文本或完整路径，或选择文件。', user: '此密码需要用户名。', file: '文件未能读取',
  },
  attached: '{name} 已接入', saved: '{name} 的凭据已保存',
  found: {
    ask: '这里运行着什么？', look: '接入主机上运行的集群', title: '{host} 上的引擎', hint: '查看 {host} 的进程、端口和配置文件，不做任何更改。',
    none: '在 {host} 上未找到引擎。', attach: '接入…', attachOne: '接入位于 {endpoint} 的 {name}',
    states: { answers: '在 {endpoint} 应答', secure: '在 {endpoint} 使用 TLS', silent: '正在运行，但没有端口应答', configured: '已配置，但未见运行' },
  },
  member: {
    add: '添加成员地址', other: '提供其他地址', address: '地址', go: '添加',
    addressHint: '用于其他成员未提及、或所给地址有误的成员。将使用集群的凭据询问它。',
    remove: '从列表中移除', removed: '{name} 已从列表中移除',
  },
} satisfies Translated<typeof en>
