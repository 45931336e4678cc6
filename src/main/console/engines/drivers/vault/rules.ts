import type { EngineRule } from '../../../../../contract/engines'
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
        advice: 'Run vault operator unseal against it. With auto-unseal, read its log.',
      },
      'zh-CN': {
        title: '成员已封印',
        message: '{name} 已被封印，不计入法定人数。',
        cause: '它刚重启或被手动封印，或无法连接用于解封的服务。',
        advice: '对它运行 vault operator unseal。如果使用自动解封，请查看其日志。',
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
