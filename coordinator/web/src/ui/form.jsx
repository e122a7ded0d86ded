// SPDX-License-Identifier: MIT
// The element of every form. While the promise of SUBMIT is pending, the form cannot be submitted again, and its submit button is busy.
//   <PlainForm submit={() => send(…)}>… <Button primary type="submit">…</Button></PlainForm>
// <Form> of forms/form.jsx is one that also shows what the coordinator has refused.
import { createContext } from 'preact';
import { useRef, useState } from 'preact/hooks';

export const IsSending = createContext(false);

/**
 * The type of SUBMIT rejects a function that starts a request and forgets to return it.
 * @param {{ submit: (form: HTMLFormElement) => Promise<unknown> | undefined, class?: string, method?: 'post',
 *   ref?: import('preact').Ref<HTMLFormElement>, children: import('preact').ComponentChildren }} props
 */
export function PlainForm({ submit, children, ...attributes }) {
  // A second event can arrive before the form is rendered again, so the state alone would be too late.
  const sending = useRef(false),
    [isSending, show] = useState(false);
  /** @param {boolean} value */
  const setSending = (value) => {
    sending.current = value;
    show(value);
  };
  return (
    <form
      {...attributes}
      onSubmit={(event) => {
        event.preventDefault();
        const sent = !sending.current && submit(event.currentTarget);
        if (!sent) return;
        setSending(true);
        sent.finally(() => setSending(false));
      }}
    >
      <IsSending.Provider value={isSending}>{children}</IsSending.Provider>
    </form>
  );
}
