/** Adds the guide's sections to the command palette. They are loaded when it opens. */
import { shallowRef, watch, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { useCommands } from '../../composables'
import type { Section } from './manual'

export function useGuideCommands(isPaletteOpen: Ref<boolean>): void {
  const [{ t, locale }, router] = [useI18n(), useRouter()]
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
      group: t('navigation.guide'),
      words: body,
      ranksLast: true,
      needsQuery: true,
      run: () => void router.push(`/guide/${page}${hash}`),
    })),
  )
}
