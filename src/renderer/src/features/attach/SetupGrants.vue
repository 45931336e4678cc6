<script setup lang="ts">
/** The grants that a setup needs: as a plan for an administrator's login, and as a script to copy. */
import { useI18n } from 'vue-i18n'
import { LOGIN_PREFIX, type GrantsPlan } from '#contract/setup'
import { listed } from '#core/base'
import CommandText from '../../components/operations/CommandText.vue'
import { useTranslation } from '../../composables'
import { Checkbox, CopyButton, Field, Notice, Panel, TextInput } from '../../ui'

defineProps<{ plan: GrantsPlan }>()
const user = defineModel<string>('user', { required: true })
const password = defineModel<string>('password', { required: true })
const prefix = defineModel<string>('prefix', { required: true })
const resetsLogins = defineModel<boolean>('resetsLogins', { required: true })
const { t } = useI18n()
const translate = useTranslation()
</script>

<template>
  <Panel :heading="t('setup.grants.title')">
    <template #tools><CopyButton :text="plan.script" :label="t('setup.grants.copy')" /></template>
    <div class="q-stack">
      <p v-if="plan.logins.length > 0">
        {{ t('setup.grants.logins', { names: translate(listed(plan.logins.map((each) => each.user))) }) }}
        {{ plan.administrator ? t('setup.grants.either') : '' }}
      </p>
      <Notice v-if="plan.resets.length > 0" severity="warning">{{
        t('setup.grants.resets', { names: translate(listed(plan.resets)) })
      }}</Notice>
      <p v-if="plan.hosts.length > 0">{{ t('setup.grants.hosts', { hosts: translate(listed(plan.hosts)) }) }}</p>
      <template v-if="plan.administrator">
        <p v-if="plan.containerAdministrator">
          {{ t('setup.grants.fromContainers', { user: plan.containerAdministrator }) }}
        </p>
        <div class="q-columns">
          <Field :label="t('setup.grants.admin')"
            ><TextInput v-model="user" :placeholder="plan.administrator" :maxlength="256"
          /></Field>
          <Field :label="t('setup.grants.password')" :hint="t('setup.grants.passwordHint')"
            ><TextInput v-model="password" type="password" :maxlength="4096"
          /></Field>
        </div>
        <Checkbox
          v-if="resetsLogins || plan.logins.length > plan.resets.length"
          v-model="resetsLogins"
          :label="t('setup.grants.resetLogins')"
        />
        <ol class="q-stack tight" :aria-label="t('setup.grants.plan')">
          <li v-for="({ title, command }, at) of plan.steps" :key="at">
            <details>
              <summary>{{ at + 1 }}. {{ translate(title) }}</summary>
              <CommandText :command="command" />
            </details>
          </li>
        </ol>
      </template>
      <details class="q-fold">
        <summary>{{ t('setup.grants.script') }}</summary>
        <Field
          v-if="plan.logins.length > 0"
          :label="t('setup.grants.prefix')"
          :error="LOGIN_PREFIX.test(prefix) ? null : t('setup.grants.prefixRule')"
          ><TextInput v-model="prefix" mono
        /></Field>
        <CommandText :command="plan.script" />
      </details>
    </div>
  </Panel>
</template>
