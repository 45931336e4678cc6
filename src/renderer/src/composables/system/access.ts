import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { accessOf, type Identity } from '#contract/access'
import { hasAccess, type Access } from '#contract/define'
import { siteOf } from '#contract/sites'
import { recordingIdOf } from '#contract/recordings'
import { useClusters } from '../clusters/clusters'
import { useConnection } from '../connection/connection'
import { useConsole } from '../connection/console'

/** Who uses this window, and which controls to offer. The console enforces the same rules. */
export const useAccess = defineStore('access', () => {
  const client = useConsole()
  const connection = useConnection()
  const clusters = useClusters()
  const identity = shallowRef<Identity | null>(null)
  const isLoaded = shallowRef(false)

  // A role may have changed between two connections.
  watch(
    () => connection.state === 'connected',
    async (isConnected) => {
      if (!isConnected) return
      const result = await client.call('access.caller', {})
      if (result.ok) identity.value = result.value
      isLoaded.value = true
    },
    { immediate: true },
  )

  /** At a site, both the user's role and that of the site's token count. */
  const hasRole = (needed: Access, clusterId: string): boolean =>
    [clusters.byId(clusterId)?.role, identity.value?.role].every((role) => hasAccess(accessOf(role ?? 'admin'), needed))
  /** Nobody changes a recording, and those who sign in change no site. */
  const isOnlyShown = (clusterId: string): boolean =>
    recordingIdOf(clusterId) !== null || (identity.value?.isSignedIn === true && siteOf(clusterId) !== null)
  /** Whether the user has this access to a cluster. */
  const can = (needed: Access, clusterId: string): boolean =>
    hasRole(needed, clusterId) && (needed === 'read' || !isOnlyShown(clusterId))
  /** Whether the user may read a cluster's logs and sessions. */
  const canQuote = (clusterId: string): boolean => hasRole('operate', clusterId)
  /** Whether the user has this access to the whole console. */
  const canAll = (needed: Access): boolean =>
    identity.value === null || (identity.value.clusters === null && hasAccess(accessOf(identity.value.role), needed))
  /** The same for the console that observes this cluster, which may be a site. */
  const canAllBeside = (needed: Access, clusterId: string): boolean =>
    clusters.byId(clusterId)?.site === undefined ? canAll(needed) : can(needed, clusterId)
  const managesSites = computed(
    () => !identity.value?.isSignedIn || (canAll('admin') && identity.value.sites.length > 0),
  )
  return { identity, isLoaded, can, canQuote, canAll, canAllBeside, managesSites }
})
