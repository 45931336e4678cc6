import { defineStore } from 'pinia'
import { computed, onScopeDispose, shallowRef, toValue, watch, type MaybeRefOrGetter } from 'vue'

/** Teleport target for a page's drawer content: `<Teleport defer to="#shell-drawer">`. */
export const DRAWER_TARGET = '#shell-drawer'

interface DrawerContent {
  readonly title: string
  readonly close: () => void
}

/** State of the drawer at the right edge. One page uses it at a time. */
export const useDrawer = defineStore('drawer', () => {
  const open = shallowRef<DrawerContent | null>(null)
  return {
    open,
    title: computed(() => open.value?.title ?? ''),
    isOpen: computed(() => open.value !== null),
    close: () => open.value?.close(),
  }
})

/** Opens the drawer while `title` is not null. `onClose` is called when the user closes it. */
export function useDrawerContent(title: MaybeRefOrGetter<string | null>, onClose: () => void): void {
  const drawer = useDrawer()
  let ownContent: DrawerContent | null = null
  const release = (): void => {
    if (drawer.open === ownContent) drawer.open = null
    ownContent = null
  }
  watch(
    () => toValue(title),
    (next) => {
      if (next === null) return release()
      drawer.open = ownContent = { title: next, close: onClose }
    },
    { immediate: true },
  )
  onScopeDispose(release)
}
