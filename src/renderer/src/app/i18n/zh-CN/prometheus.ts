export default {
  metrics: {
    title: '供 Prometheus 抓取的指标', open: '为指标开放端口', openHint: 'Prometheus 即可抓取所有集群的状态。它的令牌只能读取。',
    openHintServed: '本页面的端口已提供指标。另开的端口可在每次启动时保持不变，也可供其他机器访问。',
    port: '端口', host: '可访问范围', thisMachine: '仅本机', allNetworks: '所有网络', hostHint: '该端口不使用 TLS。能监听网络的人都能读到令牌和指标。',
    failed: '指标端口未开放', copy: '连同令牌复制', renew: '更换令牌', renewTitle: '更换指标令牌？',
    renewText: '旧令牌立即失效。Prometheus 需要改用新令牌。',
  },
  prometheus: {
    menu: '来自 Prometheus 的历史…', title: '{name} 来自 Prometheus 的历史',
    text: '如果已有 Prometheus 抓取这些成员，图表会在 Quorate 没有记录的时段显示它的数据。',
    url: 'Prometheus 地址', urlRule: '请填写 http 或 https 地址，不要包含密码或查询参数。', through: '通过 {host} 连接',
    ca: '证书颁发机构', caHint: 'PEM 文件的路径。留空则使用系统的证书颁发机构。',
    selector: '标签选择器', selectorHint: '仅当其他集群有同名成员时才需要。', selectorRule: '请写成 label="value"，多个之间用逗号分隔。',
    user: '用户', userHint: '使用 Bearer 令牌或无需登录时留空。', token: '令牌', password: '密码',
    secret: { kept: '将保存到系统的密钥存储。', memory: '仅保存在内存中，Quorate 退出后失效。', held: '留空则沿用现有的。', missing: '未能保留，请重新输入。' },
    check: '检查', save: '保存', remove: '不再使用',
    found: '已找到：{instances}，自 {since} 起，共 {count} 项指标。', notFound: 'Prometheus 没有该成员的数据。请检查抓取目标和选择器。',
    ambiguous: '有多个目标自称是该成员：{instances}。请添加选择器以选定一个。',
    shaded: '阴影部分：来自 {server} 的 Prometheus 数据', failed: '缺少 Prometheus 的数据。',
  },
}
