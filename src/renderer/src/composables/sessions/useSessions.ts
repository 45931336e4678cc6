import { onScopeDispose, shallowRef, watch } from 'vue'
import type { MemberSessions } from '#contract/sessions'
import type { Failure } from '#core/base'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useOperations } from '../operations/operations'

/** Reads a member's sessions: after each operation, and repeatedly while the window is visible and not `isHeld`. */
export function useSessions(clusterId: string, nodeId: string, intervalMs: number, isHeld = (): boolean => false) {
  const [client, operations] = [useConsole(), useOperations()]
  const sessions = shallowRef<MemberSessions | null>(null)
  const failure = shallowRef<Failure | null>(null)
  const { run, busy } = useRequest((signal) => client.call('sessions.read', { clusterId, nodeId }, { signal }))
  async function refresh(): Promise<void> {
    const result = await run()
    if (result !== null) [sessions.value, failure.value] = result.ok ? [result.value, null] : [null, result.error]
  }
  watch(() => operations.of(clusterId)[0]?.endedAtMs, refresh, { immediate: true })
  const timer = setInterval(() => void (document.hidden || busy.value || isHeld() || refresh()), intervalMs)
  onScopeDispose(() => clearInterval(timer))
  return { sessions, failure }
}
