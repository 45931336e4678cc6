/** Theory scenario: a mesh proxy authenticates and authorises callers, splits traffic and renews certificates. */
import type { Scenario } from '../scenario'

export default {
  id: 'service-mesh',
  number: 31,
  chapter: 'applications',
  seed: 1,
  picture: 'mesh',
  takesSeconds: 0.1,
  title: { en: 'Service mesh', zh: '服务网格' },
  formula: 'served(a → b) ⇒ authenticated(a) ∧ allowed(a, b)',
  explanation: [
    {
      en: 'A service mesh puts a proxy beside each service. The services speak plain TCP to their own proxy; the proxies authenticate each other with mutual TLS, so each knows the identity at the other end, whatever its address.',
      zh: '服务网格在每个服务旁边放一个代理。服务与自己的代理之间使用普通 TCP；代理之间通过双向 TLS 相互认证，因此无论对方的地址是什么，都知道它的身份。',
    },
    {
      en: 'Policy then needs no change to the services. The proxy of the callee enforces who may call, and splits the traffic between versions. Authentication alone keeps out strangers, but no service of the mesh: that takes a rule.',
      zh: '这样，实施策略就无需修改服务。被调用方的代理决定谁可以调用，并在各版本之间分流。仅靠认证只能挡住外来者，挡不住网格内的服务：那需要一条规则。',
    },
    {
      en: 'Certificates expire, and a new one takes time to reach the proxies, so their lifetimes must overlap. This run is a model with Quorate’s own rules and certificates of 25 seconds. In Quorate, the proxies are HAProxy, and certificates last 30 days.',
      zh: '证书会过期，而新证书到达代理需要时间，所以新旧证书的有效期必须重叠。这次运行是一个模型，使用 Quorate 自己的规则，证书有效期为 25 秒。在 Quorate 中，代理是 HAProxy，证书有效期为 30 天。',
    },
  ],
  source:
    'Chandramouli and Butcher, Building Secure Microservices-based Applications Using Service-Mesh Architecture, 2020',
  guess: {
    question: {
      en: 'A rule denies calls from blog to web. Blog has a valid certificate of the mesh. How many of its requests does web see?',
      zh: '一条规则禁止 blog 调用 web。blog 持有网格的有效证书。web 会收到它的多少个请求？',
    },
    options: [
      { en: 'All, and it answers with an error', zh: '全部，并返回错误' },
      { en: 'The first of each connection', zh: '每个连接的第一个' },
      { en: 'None', zh: '一个也没有' },
    ],
    answer: 2,
  },
  assumptions: [
    { kind: 'switch', id: 'rule', value: true, label: { en: 'A rule denies blog', zh: '有规则禁止 blog' } },
    {
      kind: 'switch',
      id: 'mutual',
      value: true,
      label: { en: 'Callers show a certificate', zh: '调用方出示证书' },
      hint: {
        en: 'If off: the proxy believes the name that a caller claims.',
        zh: '关闭后，代理相信调用方自称的名字。',
      },
    },
    {
      kind: 'switch',
      id: 'early',
      value: true,
      label: { en: 'Certificates are renewed early', zh: '提前续期证书' },
      hint: { en: 'If off: when they expire.', zh: '关闭后，到期时才续期。' },
    },
    {
      kind: 'slider',
      id: 'share',
      value: 20,
      min: 0,
      max: 50,
      step: 5,
      label: { en: 'Percent for version 2', zh: '发往版本 2 的百分比' },
    },
  ],
  runs: {
    kind: 'mesh',
    title: { en: 'A minute of calls to web', zh: '对 web 的一分钟调用' },
    setup: {
      rule: { $: 'rule', on: 'deny', off: 'none' },
      trusts: { $: 'mutual', on: 'certificate', off: 'claim' },
      renews: { $: 'early', on: 'early', off: 'at-expiry' },
      percent: { $: 'share' },
    },
  },
  holds: {
    says: {
      en: 'Only shop reaches web, its traffic is split as asked, and no request fails while certificates are renewed.',
      zh: '只有 shop 能到达 web，它的流量按设定分流，证书续期期间没有请求失败。',
    },
  },
  breaks: {
    without: 'rule',
    settings: { rule: false },
    runsMax: 1,
    says: {
      en: 'Without the rule, a valid certificate is enough: web serves blog.',
      zh: '没有这条规则，有效的证书就足够了：web 会响应 blog。',
    },
  },
} satisfies Scenario
