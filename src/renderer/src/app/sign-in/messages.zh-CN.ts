import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  signIn: {
    title: '登录 Quorate',
    singleSignOn: '使用单点登录',
    or: '或',
    token: '令牌',
    tokenHint: '管理员可用“quorate token create”创建令牌。',
    runTokenHint: '请用“quorate token create”创建令牌，或打开“quorate serve”最近一次启动时输出的 URL。',
    submit: '登录',
    signOut: '退出登录',
    signOutFailed: '无法退出登录',
    problems: {
      empty: '请粘贴令牌。',
      unauthorized: '此令牌不存在、已吊销或已过期。',
      'rate-limited': '登录失败，且来自此地址的失败次数过多。请检查凭据，一分钟后重试。',
      ended: '会话已过期，或其令牌已吊销。请重新登录以继续。',
      unreachable: '无法连接服务器。请重试。',
      'wrong-address': '服务器不接受通过此地址登录。请打开其配置的 URL。',
      'no-cookie': '浏览器未保存会话。请允许此网站使用 Cookie。',
      'no-group': '此账号不属于任何有权访问 Quorate 的用户组。请联系管理员。',
      'attempt-expired': '登录已超时，或是在其他标签页中发起的。请重试。',
      'provider-unreachable': '身份提供方不可用。请稍后重试，或使用令牌。',
      'provider-refused': '身份提供方拒绝了登录，或登录已取消。',
      'provider-failed': '未能通过身份提供方完成登录。原因见服务器日志。',
    },
  },
  shell: {
    connection: {
      failures: {
        'server-gone': {
          title: '无法连接服务器。',
          hint: '显示的数据可能已过时。Quorate 会持续尝试重连。反向代理必须转发 WebSocket。',
        },
      },
    },
  },
} satisfies Translated<typeof en>
