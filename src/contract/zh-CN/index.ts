import { sharedRuleMessages } from '#core/observe'
import '../chinese'
import consoleSentences from './console-messages'
import sentences from './messages'

export const CHINESE = {
  sentences: { ...sentences, ...sharedRuleMessages('zh-CN'), ...consoleSentences },
  units: { ms: '毫秒', s: '秒', min: '分钟', h: '小时', d: '天' },
}
