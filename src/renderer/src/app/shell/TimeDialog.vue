<script setup lang="ts">
/** Goes to a typed moment, or shows a typed period. */
import { ref, shallowRef } from 'vue'
import { ok, parseTime, type Result } from '#core/base'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useFailureFormatter, useFormat, useTime } from '../../composables'
import { RANGE_LIMITS } from '../../composables/time/useRange'
import { Field, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const emit = defineEmits<{ close: [] }>()
const TIME_OF_DAY = /^\s*\d\d?(:\d\d){1,2}\s*$/
const [format, time, describe] = [useFormat(), useTime(), useFailureFormatter()]
const [from, to] = [ref(''), ref('')]
const errors = shallowRef<{ readonly from?: string; readonly to?: string }>({})

/** Returns the mistakes, if it cannot. */
function show(): typeof errors.value | undefined {
  const rule = { nowMs: time.recording?.toMs ?? Date.now(), direction: 'past' } as const
  const start = parseTime(from.value, rule)
  if (!start.ok) return { from: describe(start.error).text }
  const fromMs = start.value
  const isMoment = to.value.trim() === ''
  // A bare time of day is the next one after the start.
  const end = isMoment
    ? start
    : parseTime(to.value, TIME_OF_DAY.test(to.value) ? { nowMs: fromMs, direction: 'future' } : rule)
  if (!end.ok) return { to: describe(end.error).text }
  const [firstMs, toMs] = [isMoment ? time.fromMs : time.bounds.fromMs, Math.min(end.value, rule.nowMs)]
  if (fromMs > rule.nowMs) return { from: tr`Nothing was recorded after ${format.value.when(rule.nowMs)}.` }
  if (!isMoment && toMs <= fromMs) return { to: tr.context('shell')`The period must end after it begins.` }
  if (toMs < firstMs) return { from: tr`Nothing was recorded before ${format.value.when(firstMs)}.` }
  const period = { fromMs: Math.max(fromMs, firstMs), toMs }
  if (toMs - period.fromMs > RANGE_LIMITS.lengthMsMax)
    return { to: tr`The period may be at most ${format.value.span(RANGE_LIMITS.lengthMsMax)} long.` }
  if (isMoment) time.goTo(fromMs)
  else time.zoomTo(period)
  return undefined
}
function send(): Result<null> | null {
  const mistakes = show()
  errors.value = mistakes ?? {}
  return mistakes ? null : ok(null)
}
</script>

<template>
  <FormDialog :title="tr`Go to a time or period`" :action="tr`Show`" :send="send" @close="emit('close')">
    <Field
      :label="tr`Time or start`"
      :hint="tr`For example: 14:30, 2h, yesterday 9:00 or 2030-01-31 13:00 UTC`"
      :error="errors.from ?? null"
      ><TextInput v-model="from" :maxlength="80"
    /></Field>
    <Field :label="tr.context('shell')`End`" :hint="tr`Leave it empty to go to one moment.`" :error="errors.to ?? null"
      ><TextInput v-model="to" :maxlength="80"
    /></Field>
  </FormDialog>
</template>
