import * as v from 'valibot'
import type { Source } from './fields'

export const oidcSection = (_source: Source) => v.strictObject({})
