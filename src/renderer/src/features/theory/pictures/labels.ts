import { t } from '#core/base'

export const pictureBurstLabels = (n: string) => ({
  waiting: t`Waiting events: up to ${n}`,
  instances: t`Instances: up to ${n}`,
})

export const PICTURE_COMMIT_LABELS = { commit: t`✓ commits`, abort: t`✗ aborts`, down: t`down`, cut: t`cut off` }

export const PICTURE_EDGE_LABELS = {
  leader: t`Leader`,
  link: t.context('theory')`Link`,
  alert: t`Alert`,
  history: t`At the centre`,
}

export const PICTURE_QUANTUM_LABELS = { teleported: t`Teleported over the relay`, copied: t`Measured and copied` }
