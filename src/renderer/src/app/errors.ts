import { shallowRef, type App } from 'vue'

/** The last error that no error boundary caught. The shell shows it in a banner, so that the window is never blank. */
export const uncaughtError = shallowRef<unknown>(null)

/**
 * Matches errors in a page's setup or render, by Vue's source names in development and its error codes in production.
 */
const RENDER_ERROR_SOURCES = /setup function|render function|#runtime-[01]$|async component/

export const isRenderError = (info: string): boolean => RENDER_ERROR_SOURCES.test(info)

export function reportErrors(app: App): void {
  app.config.errorHandler = (error, _instance, info) => {
    console.error(error, info)
    uncaughtError.value = error
  }
  window.addEventListener('unhandledrejection', (event) => {
    console.error(event.reason)
    uncaughtError.value = event.reason
  })
}

export const errorText = (error: unknown): string =>
  error instanceof Error ? (error.stack ?? `${error.name}: ${error.message}`) : String(error)
