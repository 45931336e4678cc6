/** Messages about the machine that the console runs on. They are part of `CONSOLE_MESSAGES`. */
export const HOST_MESSAGES = {
  'notice.notification-failed':
    'The system did not show a notification. {title}: {body} Allow notifications for Quorate in the system settings, or add a receiver of alerts. macOS shows none of an unsigned app.',
} as const
