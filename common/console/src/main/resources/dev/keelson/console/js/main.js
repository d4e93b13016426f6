import { render } from 'preact';
import { html } from './parts/html.js';
import { Brand } from './parts/icon.js';

render(html`<div class="entrance"><${Brand} /></div>`, document.body);
