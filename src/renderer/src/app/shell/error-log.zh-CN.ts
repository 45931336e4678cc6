import type { Translated } from '../../ui'
import type en from './error-log.en'

export default {
  errorLog: {
    title: '错误日志',
    open: '打开日志',
    text: '数据目录中 desktop.log 的最新条目，最新的在前。',
    empty: '尚未记录任何错误。',
  },
} satisfies Translated<typeof en>
