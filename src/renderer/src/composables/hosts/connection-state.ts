/** Derives the state of a host connection from the steps of its trace. Pure. */
import type { SshConnectionStep } from '#contract/ssh-connection'

/** `asking`: waiting for the user to respond to a prompt. `entering`: logged in, uploading and starting Quorate. */
export type HostConnectionState = 'waiting' | 'connecting' | 'asking' | 'entering' | 'ready' | 'failed'

export function hostConnectionState(steps: readonly SshConnectionStep<string>[]): HostConnectionState {
  const last = steps.at(-1)
  if (last === undefined) return 'waiting'
  if (!last.ok) return last.code === null ? 'connecting' : 'failed'
  // An upload is still in progress.
  if (last.share !== undefined) return 'entering'
  return last.step === 'channel' ? 'ready' : last.step === 'login' ? 'entering' : 'connecting'
}
