/** A member in a Kubernetes pod. Quorate asks for no right to run commands there. */
import { fail, ok, t, TextError } from '#core/base'
import type { Place } from './place'
import { readPod, type MemberPod } from './pod-log'

const noAccess = () => Promise.resolve(fail('no-host-access', t`Host access is not set up for this member.`))

export const podPlace = (pod: MemberPod): Place => ({
  name: pod.name,
  read: noAccess,
  state: noAccess,
  readLogs: ({ selection, offsetMs, signal }) => readPod(pod, selection, offsetMs, signal),
  run: () => Promise.reject(new TextError(t`Host access is not set up for this member.`)),
  definition: () => Promise.resolve(ok(null)),
  peerName: () => Promise.resolve(ok(pod.stableHost ?? null)),
})
