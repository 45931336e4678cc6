<script setup lang="ts">
/** Who may connect to this console, and how. */
import { useI18n } from 'vue-i18n'
import { Field, Panel, Switch } from '../../ui'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import Tokens from './Tokens.vue'
import { useSettings } from './useSettings'

const { t } = useI18n()
const { setting, isDeclared } = useSettings()
const postQuantum = setting('requirePostQuantum')
</script>

<template>
  <div class="q-page narrow">
    <Tokens />
    <Panel>
      <Field inline :label="t('settings.postQuantum')" :hint="t('settings.postQuantumHint')"
        ><Switch v-model="postQuantum" :disabled="isDeclared('requirePostQuantum')"
      /></Field>
      <DeclaredNote v-if="isDeclared('requirePostQuantum')" />
    </Panel>
  </div>
</template>
