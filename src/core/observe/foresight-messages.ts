/** Messages about anomalies: their parameters and English templates. */
export const FORESIGHT_MESSAGE_PARAMETERS = {
  'anomaly.spike.above': ['value', 'low', 'high'],
  'anomaly.spike.below': ['value', 'low', 'high'],
  'anomaly.level-shift': ['value', 'low', 'high', 'samples'],
  'anomaly.broken-rhythm': ['value', 'low', 'high'],
} as const

export const FORESIGHT_MESSAGES_EN = {
  'anomaly.spike.above': 'Rose to {value}, after staying between {low} and {high}.',
  'anomaly.spike.below': 'Fell to {value}, after staying between {low} and {high}.',
  'anomaly.level-shift':
    'The median of the last {samples} samples moved to {value}, after staying between {low} and {high}.',
  'anomaly.broken-rhythm': 'Is {value} at a time of day at which it was between {low} and {high} on earlier days.',
} satisfies Readonly<Record<keyof typeof FORESIGHT_MESSAGE_PARAMETERS, string>>
