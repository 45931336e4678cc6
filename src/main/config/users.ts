import * as v from 'valibot'
import type { Source } from './fields'

export const usersSection = (_source: Source) => v.array(v.strictObject({}))
