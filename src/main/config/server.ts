import * as v from 'valibot'
import type { Source } from './fields'

export const serverSection = (_source: Source) => v.strictObject({})
