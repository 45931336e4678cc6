import * as v from 'valibot'
import type { Source } from './fields'

export const receiversSection = (_source: Source) => v.array(v.strictObject({}))
export const heartbeatSection = (_source: Source) => v.strictObject({})
