import type { EngineRule } from '#contract/engines'
import { autopilotRules } from '../hashicorp/describe'

export const RULES: readonly EngineRule[] = [
  {
    code: 'vault.sealed',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Vault, sys/health',
    translations: {
      en: {
        title: 'Member sealed',
        message: '{name} is sealed, and does not count toward the quorum.',
        cause: 'It was restarted or sealed, or cannot reach the service that unseals it.',
        advice:
          'Read its log, and check that nobody sealed it on purpose. Then, without auto-unseal, run vault operator unseal against it.',
      },
      'zh-CN': {
        title: '成员已封印',
        message: '{name} 已被封印，不计入法定人数。',
        cause: '它刚重启或被手动封印，或无法连接用于解封的服务。',
        advice: '查看其日志，并确认它不是被有意封印的。然后，如果未使用自动解封，请对它运行 vault operator unseal。',
      },
    },
  },
  {
    code: 'vault.requests-failing',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Authenticated requests fail',
        message: 'Authenticated requests to {name} fail ({detail}).',
        cause: 'The usual cause is an audit device that fails or blocks: Vault serves no request that it cannot log.',
        advice:
          'Read the server log of the active node. If it names an audit device, free its disk or restore its socket.',
      },
      'zh-CN': {
        title: '已认证的请求失败',
        message: '发往 {name} 的已认证请求失败（{detail}）。',
        cause: '常见原因是审计设备故障或阻塞：Vault 不处理无法记录的请求。',
        advice: '查看活动节点的服务器日志。如果其中提到审计设备，请释放其磁盘空间或恢复其套接字。',
      },
    },
  },
  {
    code: 'vault.token-refused',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Token refused',
        message: '{name} refuses the token, so the term and changes of members are unknown.',
        cause: 'The token has expired or was revoked, or lacks read on sys/storage/raft/autopilot/state.',
        advice: 'Create a new token, and enter it under the credentials of the cluster.',
      },
      'zh-CN': {
        title: '令牌被拒绝',
        message: '{name} 拒绝了令牌，因此任期和成员变更未知。',
        cause: '令牌已过期或被吊销，或缺少对 sys/storage/raft/autopilot/state 的 read 权限。',
        advice: '创建新令牌，并在集群的凭据中输入。',
      },
    },
  },
  ...autopilotRules('vault', 'Vault'),
]
