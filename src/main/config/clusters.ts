import * as v from 'valibot'
import type { Source } from './fields'

export const clustersSection = (_source: Source) => v.array(v.strictObject({}))
