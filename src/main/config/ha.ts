import * as v from 'valibot'
import type { Source } from './fields'

export const haSection = (_source: Source) => v.strictObject({})
