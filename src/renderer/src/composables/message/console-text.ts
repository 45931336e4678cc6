/**
 * The console words its errors and reasons in English, for the command line. They are translated on display, which also
 * covers stored ones and those of other sites. The English catalogue has only what the window words differently.
 */
import english from './console-text.en.json'
import { createTranslator } from './translator'

const translators = new Map([['en', createTranslator(english)]])

export async function loadChineseConsoleText(): Promise<void> {
  translators.set('zh-CN', createTranslator((await import('./console-text.zh-CN.json')).default))
}

export const translateConsoleText = (text: string, language: string): string =>
  translators.get(language)?.(text) ?? text
