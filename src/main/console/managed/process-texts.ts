/** How the states of clusters and their processes read within a sentence. */
import { t, type Text } from '#core/base'

export const STATE_NAMES = {
  starting: t.context('process')`starting`,
  running: t.context('process')`running`,
  paused: t.context('process')`paused`,
  stopping: t.context('process')`stopping`,
  stopped: t.context('process')`stopped`,
  killed: t.context('process')`killed`,
  failed: t.context('process')`failed`,
  damaged: t.context('process')`damaged`,
  unknown: t.context('process')`unknown`,
}

export const exitCause = ({ signal, code }: { readonly signal: string | null; readonly code: number | null }): Text =>
  signal ?? (code === null ? t`exit code unknown` : t`exit code ${code}`)
