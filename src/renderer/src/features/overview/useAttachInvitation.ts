import { defineStore } from 'pinia'
import { computed, watch } from 'vue'
import { useAccess, useClusters, useSystem } from '../../composables'

/** Whether to invite the user to attach a cluster: until one is attached or the invitation is dismissed. */
export const useAttachInvitation = defineStore('attach-invitation', () => {
  const access = useAccess()
  const clusters = useClusters()
  const system = useSystem()
  const hasAttached = computed(() => clusters.list?.some(({ isManaged, site }) => !isManaged || site !== undefined))
  const isShown = computed(
    () =>
      access.canAll('admin') &&
      system.settingsLoaded &&
      !system.settings.attachInvitationDismissed &&
      hasAttached.value === false,
  )
  const dismiss = () => system.change({ attachInvitationDismissed: true })
  // Detaching the cluster later does not bring the invitation back.
  watch(isShown, (_, wasShown) => {
    if (wasShown && hasAttached.value && access.canAll('admin')) void dismiss()
  })
  return { isShown, dismiss }
})
