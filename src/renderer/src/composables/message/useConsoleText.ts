import { useI18n } from 'vue-i18n'
import { translateConsoleText } from './console-text'
import { withErrnoWords } from './window-text'

/** Returns a function that puts an English error or reason of the console into the user's language. */
export function useConsoleText(): (text: string | null | undefined) => string {
  const { locale } = useI18n({ useScope: 'global' })
  return (text) => withErrnoWords(translateConsoleText(text ?? '', locale.value), locale.value)
}
