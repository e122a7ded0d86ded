// SPDX-License-Identifier: MIT
// The days on which the hours of a route or the windows of a maintenance begin.
import { t, weekday } from '../i18n.js';

export const DAYS = ['day', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];

/** Days that have no name here, such as last-friday, stay as they were written. @param {string} day */
export const dayWords = (day) => (day === 'day' ? t('daily') : DAYS.includes(day) ? weekday(DAYS.indexOf(day)) : day);
