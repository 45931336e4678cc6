/** Each `ENGINE.test.ts` here records its rows, which `../switchover.mjs` prints and judges. */
import { appendFileSync } from 'node:fs'
import { present } from '#core/base'
import type { WriteReport } from '#test/integration/engines/support/operations-writer'

export interface Row {
  /** The engine and its topology. */
  readonly setup: string
  readonly quorate: WriteReport
  /** Omitted if the engine has no tool for a switchover. */
  readonly tool?: WriteReport & { readonly name: string }
}

export function record(row: Row): void {
  appendFileSync(present(process.env['SWITCHOVER_REPORT'], 'npm run bench sets it'), `${JSON.stringify(row)}\n`)
}
