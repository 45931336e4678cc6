/** The settings of all functions, and the file that holds them beside the functions. */
import * as v from 'valibot'
import { FUNCTION_LIMITS, price, storedFunctionsSchema, within, type FunctionSettings } from '#contract/functions'
import { optional } from '#main/config/fields'
import type { OpenDocument } from '../platform/data-directory'

export const functionSettingsSection = v.pipe(
  v.strictObject({
    concurrency: optional(within(FUNCTION_LIMITS.overall), 'The most runs of all functions at a time. Default: 16.'),
    prices: optional(
      v.strictObject({
        run: optional(price, 'Of one run.'),
        cpuSecond: optional(price, 'Of one second of CPU time.'),
        gibSecond: optional(price, 'Of one GiB of peak memory for one second.'),
      }),
      'Prices in any currency, from which the cost is computed.',
    ),
  }),
  v.transform(({ concurrency = FUNCTION_LIMITS.overall.default, prices }): FunctionSettings => ({
    concurrency,
    prices: prices ? { run: 0, cpuSecond: 0, gibSecond: 0, ...prices } : null,
  })),
)

const openFile = (open: OpenDocument) => open('functions.json', storedFunctionsSchema, { functions: [] })
export type FunctionsFile = Pick<ReturnType<typeof openFile>, 'get' | 'set'>
const files = new WeakMap<OpenDocument, FunctionsFile>()

/** Opens it once for each console, since two copies would overwrite each other's changes. */
export function functionsFile(open: OpenDocument): FunctionsFile {
  const file = files.get(open) ?? openFile(open)
  files.set(open, file)
  return file
}
