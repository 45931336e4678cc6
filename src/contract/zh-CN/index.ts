import consoleSentences from './console-sentences'
import sentences from './sentences'

export const CHINESE = {
  sentences: { ...sentences, ...consoleSentences },
  units: { ms: '毫秒', s: '秒', min: '分钟', h: '小时', d: '天' },
}
