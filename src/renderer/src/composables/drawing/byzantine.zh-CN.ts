import type { Translated } from '../../ui'
import type en from './byzantine.en'

export default { drawing: { roles: { byzantine: '已证实的拜占庭成员' } } } satisfies Translated<typeof en>
