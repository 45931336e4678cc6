/** Adds the guide's sections to the command palette. They are loaded when it opens. */
import { shallowRef, watch, type Ref } from 'vue'
import { useRouter } from 'vue-router'
import { useCommands } from '../../composables'
import { locale, tr } from '../../ui/i18n'
import type { Section } from './manual'

export function useGuideCommands(isPaletteOpen: Ref<boolean>): void {
  const router = useRouter()
  const sections = shallowRef<readonly Section[]>([])
  watch(
    isPaletteOpen,
    async (isOpen) => {
      if (isOpen) sections.value = await (await import('./manual')).loadSections(locale.value)
    },
    { immediate: true },
  )
  useCommands(() =>
    sections.value.map(({ page, hash, title, body }) => ({
      id: `guide.${page}${hash}`,
      text: title,
      group: tr`Guide`,
      words: body,
      ranksLast: true,
      needsQuery: true,
      run: () => void router.push(`/guide/${page}${hash}`),
    })),
  )
}
